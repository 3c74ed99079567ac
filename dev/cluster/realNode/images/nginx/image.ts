import { condaForge } from '../../../condaForge.ts';
import type { Image } from '../build.ts';
import { installPrograms } from '../programs.ts';

/** Only the program. Its configuration must come from a volume. */
export const nginx: Image = {
  name: 'localhost/kube-sets/nginx:1.30',
  folder: import.meta.dirname,
  config: { entrypoint: ['nginx'] },
  // The workers of a server that starts as root switch to this user.
  account: { name: 'nobody', uid: 65534, home: '/home' },
  async install(root, log) {
    await installPrograms(root, await condaForge('nginx', '1.30', log), ['sbin/nginx']);
  },
};
