import { requests } from '../../rpc/protocol.ts';
import type { MakeVerb } from '../../host/command.ts';

export const refresh: MakeVerb = ({ worker, views }) => ({
  id: 'kubesets.refresh',
  async run() {
    views.refreshVisibility();
    await worker.request(requests.refresh);
    views.reset();
  },
});
