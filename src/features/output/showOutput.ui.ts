import type { MakeCommand } from '../../host/command.ts';

export const showOutput: MakeCommand = ({ log }) => ({
  id: 'kubesets.showLog',
  run() {
    log.show();
    return Promise.resolve();
  },
});
