import * as l10n from '@vscode/l10n';
import { anyOf } from '../../../base/patterns.ts';
import { defineCause, from, makeRoom, type Stage, wait } from '../causeType.ts';

function editVolume({ volume }: { readonly volume: string }) {
  return { kind: 'PersistentVolume', name: volume, verb: 'edit persistentvolume', args: [volume] };
}

export const claims = {
  'storage-class-missing': defineCause<{ name: string }>({
    messages: from('claim', /storageclass\.storage\.k8s\.io "(?<name>[^"]+)" not found/),
    summary: ({ name }) => l10n.t('Storage class "{0}" not found', name),
    remedy: () =>
      l10n.t(
        "Create the storage class. Or choose one that exists, unless a Released volume has this pod's data.",
      ),
    fix: 'storageClass',
    scope: 'cluster',
    responsibleObject: () => ({ kind: 'StorageClass', verb: 'get storageclasses' }),
  }),
  'provisioning-denied': {
    messages: from(
      'claim',
      anyOf(
        /UnauthorizedOperation|AccessDenied|PermissionDenied|AuthorizationFailed|not authorized/,
        /NoCredentialProviders|get credentials|refresh cached credentials/,
      ),
    ),
    summary: () => l10n.t('Provisioner lacks cloud permissions'),
    remedy: () => l10n.t("Give the provisioner's identity the permission to create volumes."),
  },
  'provisioning-quota': {
    messages: from(
      'claim',
      /QUOTA_EXCEEDED|QuotaExceeded|Quota '[^']+' exceeded|exceeds? [\w ]{0,30}quota|VolumeLimitExceeded/i,
    ),
    summary: () => l10n.t("Can't create volume: quota exceeded"),
    remedy: () =>
      l10n.t("Raise the storage provider's quota, or delete volumes whose data you no longer need."),
  },
  'provisioning-failed': defineCause<{ why: string }>({
    summary: ({ why }) => l10n.t("Can't create volume: {0}", why),
    remedy: () => l10n.t("Check the storage class and the provisioner's log."),
  }),
  'no-default-storage-class': {
    summary: () => l10n.t('No default storage class'),
    remedy: () => l10n.t('Mark a storage class as the default, or create a PersistentVolume for the claim.'),
    fix: 'storageClass',
    scope: 'cluster',
    responsibleObject: () => ({ kind: 'StorageClass', verb: 'get storageclasses' }),
  },
  'no-matching-volume': {
    messages: from('scheduler', /available persistent volumes/),
    summary: () => l10n.t('No PersistentVolume matches the claim'),
    remedy: () =>
      l10n.t(
        "Create a PersistentVolume with the claim's class, size and access mode. Only if a Released one has this pod's own data, remove only the uid from its claimRef instead.",
      ),
  },
  'own-volume-released': defineCause<{ volume: string }>({
    summary: ({ volume }) => l10n.t('Earlier volume is Released: {0}', volume),
    remedy: ({ volume }) =>
      l10n.t(
        'To start with the data in {0}, remove only the uid from its claimRef. To start without that data, as after Replace Volume, create another PersistentVolume.',
        volume,
      ),
    responsibleObject: editVolume,
  }),
  'other-volume-released': defineCause<{ volume: string; claimRef: string }>({
    summary: ({ volume }) => l10n.t("Another claim's volume is Released: {0}", volume),
    remedy: ({ claimRef }) =>
      l10n.t(
        "Only if this pod should get the data of {0}: remove the volume's claimRef. Otherwise, create another PersistentVolume for the claim.",
        claimRef,
      ),
    responsibleObject: editVolume,
  }),
  'volume-taken': defineCause<{ volume: string; claimRef: string }>({
    summary: ({ volume }) => l10n.t('Volume belongs to another claim: {0}', volume),
    remedy: ({ claimRef }) =>
      l10n.t(
        'A volume can have only one claim, and this one has {0}. Re-create the pending claim with another volumeName, or without one.',
        claimRef,
      ),
  }),
  'volume-mismatch': defineCause<{ volume: string; field: string }>({
    summary: ({ volume, field }) =>
      field === 'capacity'
        ? l10n.t('Volume is too small: {0}', volume)
        : l10n.t("Volume's {0} doesn't match: {1}", field, volume),
    remedy: ({ field }) =>
      l10n.t(
        'Correct {0} in the PersistentVolume if its storage allows that, or create one that fits the claim.',
        field,
      ),
    responsibleObject: editVolume,
  }),
  provisioning: defineCause<{ claim: string }>({
    summary: ({ claim }) => l10n.t('Waiting for volume {0}', claim),
    remedy: wait,
    isNormal: true,
  }),
  'provisioner-silent': defineCause<{ name: string; defaultClass?: string }>({
    summary: ({ name }) => l10n.t('Waiting for provisioner {0}', name),
    remedy: ({ defaultClass }) =>
      defaultClass
        ? l10n.t(
            'If this cluster has no such provisioner, use the default storage class "{0}". Otherwise, check that the provisioner is running.',
            defaultClass,
          )
        : l10n.t('Check that this provisioner or CSI driver is installed and running.'),
    scope: 'cluster',
    isVague: true,
  }),
  'claim-unbound': defineCause<{ claim: string }>({
    summary: ({ claim }) => l10n.t('No volume for claim {0}', claim),
    remedy: () => l10n.t("Check the claim's events and its storage class."),
    isVague: true,
  }),
  'claim-outdated': defineCause<{ claim: string; field: string }>({
    summary: ({ claim, field }) => l10n.t('Claim still has the old {0}: {1}', field, claim),
    remedy: () =>
      l10n.t(
        'The claim has no volume yet. If the template is right, use Replace Volume to delete the claim and re-create it.',
      ),
    command: 'replaceVolume',
  }),
  'claim-missing': defineCause<{ name: string }>({
    messages: from('scheduler', /persistentvolumeclaim "(?<name>[^"]+)" not found/),
    summary: ({ name }) => l10n.t('Claim "{0}" not found', name),
    remedy: () =>
      l10n.t(
        'If its volume still exists, re-create the claim with that volumeName. Otherwise, create an empty claim, or for a claim template, delete the pod.',
      ),
    scope: 'namespace',
  }),
  'claim-name-taken': defineCause<{ name: string }>({
    summary: ({ name }) => l10n.t('Claim name is taken: {0}', name),
    remedy: () =>
      l10n.t('Rename the ephemeral volume, or delete the existing claim if you no longer need its data.'),
  }),
  'claim-terminating': defineCause<{ name: string }>({
    messages: from('scheduler', /persistentvolumeclaim "(?<name>[^"]+)" is being deleted/),
    summary: ({ name }) => l10n.t('Claim is being deleted: {0}', name),
    remedy: () =>
      l10n.t(
        "Its data is lost with the last pod that uses it. To keep the data, set its volume's reclaim policy to Retain, or make a backup now.",
      ),
  }),
  'volume-full': defineCause<{ claim: string; percent: string; of: string }>({
    summary: ({ claim, percent, of }) =>
      of === 'inodes'
        ? l10n.t('Volume uses {0}% of its inodes: {1}', percent, claim)
        : l10n.t('Volume {0}% full: {1}', percent, claim),
    remedy: () => makeRoom(),
    command: 'growVolumes',
  }),
  'volume-lost': defineCause<{ claim?: string }>({
    messages: from('scheduler', /bound to non-existent p/),
    summary: ({ claim }) => (claim ? l10n.t('Volume lost: {0}', claim) : l10n.t('Volume lost')),
    remedy: () =>
      l10n.t(
        'Re-create the PersistentVolume. If the data is gone and other members have it, use Replace Volume.',
      ),
    command: 'replaceVolume',
  }),
} satisfies Stage;
