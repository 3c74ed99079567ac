import * as l10n from '@vscode/l10n';
import type { KnownFailure } from './knownFailure.ts';

export const postgresFailures = {
  'postgres-unused-mount': {
    // The image adds this remark if it finds no data at the usual paths.
    endedLog: [
      /(?<=appears to be PostgreSQL data in:\s{1,20})\/var\/lib\/postgresql\/data \(unused mount\/volume\)/,
    ],
    summary: () => l10n.t('Wrong mount path for PostgreSQL 18+'),
    remedy: () =>
      l10n.t(
        'Mount the volume at /var/lib/postgresql, but only if no volume of this workload has data yet. Otherwise, go back to the image and the PGDATA that wrote the data.',
      ),
    source: 'https://github.com/docker-library/postgres/pull/1259',
  },
  'postgres-mount-path': {
    endedLog: [/there appears to be PostgreSQL data in:/],
    summary: () => l10n.t('Volume is set up for an older PostgreSQL'),
    remedy: () =>
      l10n.t(
        'Go back to the image that wrote the data, and upgrade with pg_dumpall or pg_upgrade. Only if no volume of this workload has data yet: mount it at /var/lib/postgresql.',
      ),
    source: 'https://github.com/docker-library/postgres/pull/1259',
  },
  'postgres-data-mode': {
    endedLog: [/FATAL: +data directory .{1,300} has (?:invalid permissions|group or world access)/],
    summary: () => l10n.t('Data directory has wrong permissions'),
    remedy: () => l10n.t('Run chmod 0700 on it in the last init container. fsGroup opens it at each mount.'),
    source: 'https://github.com/helm/charts/issues/8830',
  },
  'postgres-huge-pages': {
    endedLog: [/child process (?:exited with exit code 135|was terminated by signal 7)[^]{1,100}initdb: /],
    summary: () => l10n.t('Bus error, probably from huge pages'),
    remedy: () => l10n.t('Add a hugepages-2Mi limit, or set huge_pages = off in postgresql.conf.sample.'),
    source: 'https://github.com/docker-library/postgres/issues/451',
  },
  'postgres-shared-memory': {
    endedLog: [/FATAL: +could not map anonymous shared memory/],
    summary: () => l10n.t("Can't allocate shared memory"),
    remedy: () => l10n.t('Lower shared_buffers or max_connections. If huge_pages is on, turn it off.'),
    fix: 'configuration',
    source: 'https://www.postgresql.org/docs/current/kernel-resources.html',
  },
  'postgres-standby-settings': {
    endedLog: [
      /\b(?<option>max_\w{1,30}) = \d+ is a lower setting than on the \w+ server.{1,20} was (?<value>\d+)/,
    ],
    summary: ({ option = '' }) => l10n.t('Lower than on the primary: {0}', option),
    remedy: ({ value = '' }) => l10n.t('Set it to at least {0}. To lower it, start with the primary.', value),
    fix: 'configuration',
    source: 'https://www.postgresql.org/docs/current/hot-standby.html',
  },
  'postgres-data-damaged': {
    endedLog: [/PANIC(?<!Permission denied[^]{1,600}).{1,9}could not locate a valid checkpoint record/],
    summary: () => l10n.t('Damaged data: no valid checkpoint record'),
    remedy: () =>
      l10n.t(
        'Fix any I/O errors first, then restore a backup or rebuild a replica from its primary. As a last resort, use Repair Pod, back up the files, and run pg_resetwal, which can lose transactions.',
      ),
    command: 'repairPod',
    source: 'https://www.postgresql.org/docs/current/app-pgresetwal.html',
  },
} satisfies Record<string, KnownFailure>;
