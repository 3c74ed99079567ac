import type { MakeVerb } from '../../host/command.ts';

export const showLog: MakeVerb = ({ log }) => ({
  id: 'kubesets.showLog',
  run() {
    log.show();
    return Promise.resolve();
  },
});
