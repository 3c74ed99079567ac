import * as l10n from '@vscode/l10n';
import { anyOf } from '../../../base/patterns.ts';
import { defineCause, editCommand, from, type Stage, type Values, wait } from '../causeType.ts';

/** Only the errors of a CSI volume come over gRPC, or name the kubelet's CSI plugin or the attacher. */
const CSI_ERROR =
  /rpc error: code|kubernetes\.io[/~]csi|CSI driver|CSINode|external-attacher|(?:at|de)tachment timeout/;

/** Returns the value `csi` if a message is about a CSI volume. */
export function csiValues(message: string): Values {
  return CSI_ERROR.test(message) ? { csi: 'true' } : {};
}

function checkOnNode({ csi }: Values): string {
  return csi
    ? l10n.t("Check the log of the volume's CSI driver on this node.")
    : l10n.t("Check the volume's settings, such as mountOptions, and the log of the node's kubelet.");
}

export const volumes = {
  'key-missing': defineCause<{ key: string; kind: string; name: string }>({
    messages: from(
      ['volume', 'start'],
      /couldn't find key (?<key>\S+) in (?<kind>Secret|ConfigMap) [^/\s]*\/(?<name>\S+)/,
    ),
    summary: ({ key, kind, name }) => l10n.t('Key "{0}" not in {1} "{2}"', key, kind, name),
    remedy: ({ kind, name }, { generatedSecret }) =>
      kind === 'Secret' && name === generatedSecret
        ? l10n.t(
            'If the key had a value, restore it. Otherwise, generate one with Apply Manifest, or add one with kubectl.',
          )
        : l10n.t('Add the key, with its old value if it had one, or correct its name.'),
    fix: 'key',
    scope: 'namespace',
    responsibleObject: ({ kind, name }) => editCommand(kind, name),
  }),
  'item-missing': defineCause<{ kind: string; key: string }>({
    messages: from('volume', /references non-existent (?<kind>secret|config) key: (?<key>\S+)/),
    summary: ({ kind, key }) =>
      l10n.t('Key "{0}" not in {1}', key, kind === 'secret' ? 'Secret' : 'ConfigMap'),
    remedy: () => l10n.t("Add the key, or correct the volume's items."),
    fix: 'key',
  }),
  detaching: {
    summary: () => l10n.t('Waiting for the volume to detach'),
    remedy: wait,
    isNormal: true,
  },
  'volume-attached-elsewhere': defineCause<{ node?: string }>({
    messages: from(
      'volume',
      anyOf(
        /Multi-Attach error|VolumeInUse/,
        /already (?:exclusively )?attached to|already (?:being )?used by|is still being used/,
      ),
    ),
    summary: ({ node }) =>
      node ? l10n.t('Volume is attached to node {0}', node) : l10n.t('Volume is attached to another node'),
    remedy: () =>
      l10n.t(
        'Stop the pod that uses it there. If that node is shut down, give it the taint node.kubernetes.io/out-of-service.',
      ),
    isOutsideTemplate: true,
  }),
  'disk-missing': {
    messages: from(
      'volume',
      anyOf(
        /InvalidVolume\.NotFound|VolumeNotFound/i,
        // volume vol-1 does not exist
        /(?<![/\w])(?:disk|volume) \S+ (?:was not found|does not exist|doesn't exist)/i,
        /\/disks\/[\w-]+' was not found/i, // 'zones/a/disks/data' was not found
      ),
    ),
    summary: () => l10n.t("The volume's disk no longer exists"),
    remedy: () =>
      l10n.t('Restore the disk from a snapshot. If other members have its data, use Replace Volume.'),
    command: 'replaceVolume',
  },
  'csi-driver-missing': defineCause<{ name: string }>({
    messages: from(
      'volume',
      /driver name (?<name>\S+) not found in the list of registered CSI drivers/,
      /does not contain driver (?<name>\S+)/,
    ),
    summary: ({ name }) => l10n.t('CSI driver missing: {0}', name),
    remedy: () => l10n.t("Check that the driver's DaemonSet runs on this node."),
    scope: 'cluster',
    isOutsideTemplate: true,
  }),
  'host-path-missing': defineCause<{ path: string }>({
    messages: from(
      'volume',
      /hostPath type check failed: (?<path>\S+) is not a/,
      /path "(?<path>[^"]+)" does not exist/,
    ),
    summary: ({ path }) => l10n.t('Host path missing: {0}', path),
    remedy: () =>
      l10n.t(
        "If it should have data, mount its disk on the node again. Otherwise, create it there, or correct the volume's path or type.",
      ),
  }),
  'mount-helper-missing': {
    messages: from('volume', /you might need a \/sbin\/mount\./),
    summary: () => l10n.t('Mount helper missing, such as mount.nfs'),
    remedy: () => l10n.t("Install the file system's client, such as nfs-common, on the node."),
  },
  'file-system-damaged': {
    messages: from(
      'volume',
      /UNEXPECTED INCONSISTENCY|'fsck' found errors|[Ss]tructure needs cleaning|can't read superblock/,
    ),
    summary: () => l10n.t('File system is damaged'),
    remedy: () => l10n.t('Take a snapshot, then check the fsType and repair the file system on the node.'),
    isOutsideTemplate: true,
  },
  'mount-rejected': {
    messages: from('volume', /wrong fs type, bad option, bad superblock/),
    summary: () => l10n.t('Wrong fs type, bad option or superblock'),
    remedy: () =>
      l10n.t("Check the volume's fsType and mountOptions. The node's kernel log has the details."),
  },
  'expansion-failed': {
    messages: from('volume', /NodeExpand\w{0,20} (?:failed|returned)|while expanding volume/),
    summary: () => l10n.t("Can't expand the volume's file system"),
    remedy: checkOnNode,
  },
  'mount-failed': defineCause<{ why: string }>({
    summary: ({ why }) => l10n.t('Mount failed: {0}', why),
    remedy: checkOnNode,
  }),
  'attach-failed': defineCause<{ why: string; csi?: string }>({
    summary: ({ why }) => l10n.t('Attach failed: {0}', why),
    remedy: ({ csi }) =>
      csi
        ? l10n.t("Check the log of the volume's CSI controller.")
        : l10n.t("Check the volume's settings, and that its storage is available to this node."),
    isOutsideTemplate: true,
  }),
  'ownership-slow': {
    messages: from('volume', /Setting volume ownership/),
    summary: () => l10n.t("Slow fsGroup change of the volume's files"),
    remedy: () => l10n.t('Set fsGroupChangePolicy to OnRootMismatch.'),
    fix: 'fsGroupChangePolicy',
  },
} satisfies Stage;
