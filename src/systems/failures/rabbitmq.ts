import * as l10n from '@vscode/l10n';
import type { KnownFailure } from './knownFailure.ts';

export const rabbitmqFailures = {
  'rabbitmq-cookie-mode': {
    // Cookie file /var/lib/rabbitmq/.erlang.cookie must be accessible by owner only
    endedLog: [/Cookie file (?<file>[\w./-]{1,200}) must be accessible by owner only/],
    summary: () => l10n.t(".erlang.cookie's permissions are too open"),
    remedy: ({ file = '' }) =>
      l10n.t(
        "Let an init container run chmod 600 {0} if that file exists, because fsGroup opens it to the group at each mount. If the cookie is in a Secret, first copy it to a writable volume instead of mounting it there, and chown the copy to the server's user.",
        file,
      ),
    source: 'https://www.rabbitmq.com/docs/cli#cookie-file-locations',
  },
} satisfies Record<string, KnownFailure>;
