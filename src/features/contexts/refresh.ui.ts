import type { MakeCommand } from '../../host/command.ts';
import { stateRequests } from '../../state/protocol.ts';

export const refresh: MakeCommand = ({ worker, views }) => ({
  id: 'kubesets.refresh',
  async run() {
    views.refreshVisibility();
    await worker.request(stateRequests.refresh);
    views.reset();
  },
});
