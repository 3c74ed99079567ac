import { requests } from '../../rpc/protocol.ts';
import type { MakeCommand } from '../../host/command.ts';

export const refresh: MakeCommand = ({ worker, views }) => ({
  id: 'kubesets.refresh',
  async run() {
    views.refreshVisibility();
    await worker.request(requests.refresh);
    views.reset();
  },
});
