import * as l10n from '@vscode/l10n';
import type { Basis } from '../../systems/dataLocation.ts';
import { namesText, objectsText } from '../model/changeText.ts';
import type { Workload } from '../model/workloads.ts';
import { defineRisk, type Names, type Objects, sentences, type Wording } from './riskType.ts';

interface Loss extends Objects<{ size?: string | undefined }> {
  /** With `contents` and `scale-down`, the objects take data with them that couldn't be read. */
  readonly type: 'claims' | 'terminating' | 'ephemeral' | 'objects' | 'contents' | 'scale-down';
  readonly isReclaimPolicyUnknown?: boolean;
}

interface Retention {
  readonly name: string;
  readonly policy: 'whenScaled' | 'whenDeleted' | 'revertedGrowth' | 'Delete' | 'Recycle';
}

export const dataRiskTypes = {
  'data-loss': defineRisk<Loss>({
    meaning: 'Volume claims, volumes or other objects with data will be deleted',
    level: 'data',
    losesData: true,
    message: (loss) => (loss.type === 'contents' ? lossText(loss) : l10n.t('Data loss: {0}', lossText(loss))),
    outcome: (loss) => (loss.type === 'contents' ? {} : { kind: 'dataLost', reason: lossText(loss, 3) }),
  }),
  'volume-released': defineRisk<Objects<{ volume?: string }>>({
    meaning: 'A claim will be deleted, but its data stays in a released PersistentVolume',
    level: 'data',
    losesData: false,
    headline: () => l10n.t('The old data will no longer be mounted.'),
    message: ({ objects }) =>
      l10n.t(
        "Volume claims will be deleted: {0}. Their data stays in released PersistentVolumes (reclaim policy Retain), which new pods won't use: {1}.",
        objectsText(objects),
        volumesText(objects),
      ),
    outcome: ({ objects }) => ({
      reason:
        objects.length === 1
          ? l10n.t('It stays in the released PersistentVolume {0}.', volumesText(objects))
          : l10n.t('It stays in the released PersistentVolumes {0}.', volumesText(objects)),
    }),
  }),
  'volume-gone': defineRisk<Objects>({
    meaning: 'A Lost claim will be deleted',
    level: 'data',
    losesData: false,
    headline: () => l10n.t('Volume claims will be deleted.'),
    message: ({ objects }) =>
      l10n.t(
        'Volume claims will be deleted: {0}. Their PersistentVolumes are already gone, so no disk is deleted.',
        objectsText(objects),
      ),
    outcome: () => ({
      kind: 'warning',
      reason: l10n.t('Their PersistentVolumes are already gone, so no disk is deleted.'),
    }),
  }),
  retention: defineRisk<Retention>({
    meaning: 'A retention or reclaim policy will delete data later',
    level: 'data',
    losesData: true,
    headline: ({ policy }) =>
      policy === 'revertedGrowth' ? undefined : l10n.t('Data will no longer be retained.'),
    message({ name, policy }) {
      if (policy === 'revertedGrowth')
        return l10n.t(
          "If the manager of {0} reverts this change, the new pods' claims are deleted (whenScaled: Delete).",
          name,
        );
      if (policy === 'whenScaled')
        return l10n.t(
          'StatefulSet {0} gets whenScaled: Delete. Scaling it down will then delete volume claims and their data.',
          name,
        );
      if (policy === 'whenDeleted')
        return l10n.t(
          'StatefulSet {0} gets whenDeleted: Delete. Deleting it will then delete its volume claims and their data.',
          name,
        );
      return l10n.t(
        'PersistentVolume {0} gets the reclaim policy {1}. Its data will then be deleted as soon as its claim is gone.',
        name,
        policy,
      );
    },
  }),
  'claim-terminating': defineRisk<Objects & { claim: string }>({
    meaning: 'A claim is being deleted, and other pods still keep it',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('A volume claim is being deleted.'),
    message: ({ claim, objects }) =>
      l10n.t(
        "Volume claim {0} stays Terminating while these pods use it: {1}. New pods can't use it, and it disappears with the last of these pods.",
        claim,
        objectsText(objects),
      ),
  }),
  forced: defineRisk<{ reusesNames: boolean }>({
    meaning: 'The containers of a force-deleted pod may still be running',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('Old containers may keep running and damage data.'),
    message: ({ reusesNames }) =>
      reusesNames
        ? l10n.t(
            'If the old containers are still running, two pods with the same name may write to one volume and damage its data.',
          )
        : l10n.t('The old containers may keep running alongside the new ones.'),
    outcome: ({ reusesNames }) => ({
      reason: reusesNames ? l10n.t('Two pods may then write to one volume.') : '',
    }),
  }),
  'node-ready': defineRisk<{ node: string }>({
    meaning: 'The node of a force-deleted pod is ready',
    level: 'data',
    losesData: false,
    message: ({ node }) => l10n.t("Node {0} is ready, so you probably don't need force there.", node),
    outcome: (values) => ({ ...adviceOnNode(values), rank: 1 }),
  }),
  'node-not-ready': defineRisk<{ node: string }>({
    meaning: "The node of a force-deleted pod isn't ready",
    level: 'data',
    losesData: false,
    message: ({ node }) =>
      l10n.t('Node {0} is not ready. Make sure that it is shut down, not just disconnected.', node),
    outcome: adviceOnNode,
  }),
  'node-gone': defineRisk<{ node: string }>({
    meaning: 'The node of a force-deleted pod no longer exists',
    level: 'data',
    losesData: false,
    message: ({ node }) =>
      l10n.t('Node {0} no longer exists. Make sure that its machine is shut down.', node),
    outcome: adviceOnNode,
  }),
  'node-unknown': defineRisk<{ node: string }>({
    meaning: "The node of a force-deleted pod couldn't be read",
    level: 'data',
    losesData: false,
    message: ({ node }) => l10n.t("Couldn't read node {0}. Make sure that it is shut down.", node),
    outcome: adviceOnNode,
  }),
  'ends-repair': defineRisk<Objects>({
    meaning: 'A pod that is stopped for [repair](repair.md) is replaced',
    level: 'data',
    losesData: true,
    headline: () => l10n.t('This ends a repair too early.'),
    message: ({ objects }) =>
      l10n.t(
        'Stopped for repair: {0}. A new pod can start on half-repaired data. Use Finish Repair first.',
        objectsText(objects),
      ),
  }),
  'empty-dir': defineRisk<Workload & { volumes: Names; hasClaims: boolean; isDatabase?: boolean }>({
    meaning: 'A pod loses its data in an `emptyDir`',
    level: 'data',
    losesData: true,
    message: ({ name, volumes, hasClaims }) => {
      const names = namesText(volumes);
      return hasClaims
        ? l10n.t('{0} keeps its data in emptyDir volumes, which are lost with each pod: {1}.', name, names)
        : l10n.t(
            '{0} has no persistent volume. The files in these emptyDir volumes are lost with each pod: {1}.',
            name,
            names,
          );
    },
    outcome: ({ kind, namespace, name, volumes, isDatabase }) => ({
      workloads: [{ kind, namespace, name }],
      kind: isDatabase ? 'dataLost' : 'filesLost',
      rank: 1,
      aside: `emptyDir ${namesText(volumes, 3)}`,
      reason: isDatabase ? undefined : l10n.t('They are in emptyDir volumes: {0}.', namesText(volumes, 3)),
    }),
  }),
  'container-files': defineRisk<UnkeptDirectory & Workload>({
    meaning: "The data directory of a known system is, or may be, outside the pod's volumes",
    level: 'data',
    losesData: true,
    message: ({ name, ...directory }) =>
      sentences(
        directoryText(directory),
        directory.hidingVolume !== undefined && l10n.t("The image's VOLUME hides the volume above it."),
        directory.isCertain
          ? l10n.t('The data that {0} has now is lost with the pod.', name)
          : l10n.t('The data that {0} has now may be lost with the pod.', name),
      ),
    headline: ({ name, isCertain }) => (isCertain ? undefined : l10n.t('{0} may lose data.', name)),
    outcome: ({ kind, namespace, name, isCertain }) => ({
      workloads: [{ kind, namespace, name }],
      kind: isCertain ? 'dataLost' : 'dataAtRisk',
    }),
  }),
  'host-path': defineRisk<Objects<{ node?: string }> & { paths: Names; isClosed: boolean }>({
    meaning: "A StatefulSet's pod may leave its data behind in a `hostPath`",
    level: 'data',
    losesData: true,
    headline: ({ isClosed }) =>
      isClosed ? l10n.t('The hostPath data stays behind.') : l10n.t('The hostPath data may stay behind.'),
    message: ({ objects, paths, isClosed }) => {
      const nodes = [...new Set(objects.flatMap(({ node }) => node ?? []))];
      const names = [objectsText(objects), namesText(paths), namesText(nodes)];
      return isClosed
        ? l10n.t(
            "{0} will start on another node, without the files in hostPath {1}. They stay on {2}, where new pods can't start.",
            ...names,
          )
        : l10n.t('{0} may start on another node, without the files in hostPath {1} on {2}.', ...names);
    },
  }),
  'password-deleted': defineRisk<{ namespace: string | undefined; name: string; isCertain: boolean }>({
    meaning: 'A [generated Secret](manifests.md#passwords) is deleted, but volumes that it opens stay',
    level: 'data',
    losesData: true,
    headline: ({ isCertain }) =>
      isCertain ? l10n.t('The password for the remaining data will be lost.') : undefined,
    message: ({ name, isCertain }) =>
      isCertain
        ? l10n.t(
            'Secret {0} will be deleted, but volumes that need its password stay. Keep a copy of it first.',
            name,
          )
        : l10n.t(
            'If the volumes are retained, keep a copy of Secret {0} first: it has their password.',
            name,
          ),
  }),
  'password-empty': defineRisk<{ namespace: string | undefined; name: string; key: string }>({
    meaning: 'A key that _Apply Manifest_ would [generate](manifests.md#passwords) exists, but is empty',
    level: 'other',
    headline: () => l10n.t('A password is empty.'),
    message: ({ name, key }) =>
      l10n.t(
        'Key "{1}" of Secret {0} is empty, so anyone may be able to log in. To generate a value, remove the key, apply again, and restart the pods.',
        name,
        key,
      ),
  }),
  'data-unmounted': defineRisk<{ pods: Names; volumes: Names; isCertain: boolean }>({
    meaning: "A new mount, claim, data directory or first ordinal hides a pod's data from it",
    level: 'data',
    losesData: true,
    headline: ({ isCertain }) =>
      isCertain
        ? l10n.t('Pods will no longer see their data.')
        : l10n.t('Pods may no longer see their data.'),
    message: ({ pods, volumes, isCertain }) => {
      const [who, where] = [namesText(pods), namesText(volumes)];
      if (pods.length === 0) return l10n.t('With the new ordinals, no pod will see the data in {0}.', where);
      return isCertain
        ? l10n.t(
            'Once re-created, {0} will no longer see the data in {1}: a mount or the data directory changes.',
            who,
            where,
          )
        : l10n.t(
            'Once re-created, {0} may no longer see the data in {1}: a mount or the data directory changes.',
            who,
            where,
          );
    },
  }),
};

function adviceOnNode({ node }: { node: string }): Wording {
  return { kind: 'wayOut', names: [node] };
}

function volumesText(claims: readonly { readonly volume?: string }[]): string {
  const names = claims.flatMap(({ volume }) => volume ?? []);
  return namesText(names, 3);
}

function lossText(loss: Loss, maxNames?: number): string {
  return sentences(
    lostObjectsText(loss, maxNames),
    loss.isReclaimPolicyUnknown && l10n.t('Only a volume with the reclaim policy Retain would stay.'),
  );
}

function lostObjectsText({ type, objects }: Loss, maxNames: number | undefined): string {
  const [size, ...otherSizes] = new Set(objects.map((object) => object.size));
  const list = objectsText(objects, maxNames);
  const sizeText = objects.length === 1 ? size : l10n.t('{0} each', size ?? '');
  const names = maxNames && size && otherSizes.length === 0 ? `${list} (${sizeText})` : list;
  const [count, kind = ''] = [objects.length, objects[0]?.kind];
  const isOne = count === 1;
  switch (type) {
    case 'contents':
      return l10n.t("Data loss is possible: couldn't check what is deleted along with {0} {1}.", kind, names);
    case 'scale-down':
      return l10n.t('{0} deletes the claims of the pods that it removes.', names);
    case 'terminating':
      return isOne
        ? l10n.t(
            'Volume claim {0} is being deleted, and goes with its pod. A new pod gets an empty volume.',
            names,
          )
        : l10n.t(
            '{0} volume claims are being deleted, and go with their pods: {1}. New pods get empty volumes.',
            count,
            names,
          );
    case 'ephemeral':
      return isOne
        ? l10n.t('Ephemeral volume {0} is deleted with its pod.', names)
        : l10n.t('{0} ephemeral volumes are deleted with their pods: {1}.', count, names);
    case 'claims':
      return isOne
        ? l10n.t('Volume claim {0} will be deleted.', names)
        : l10n.t('{0} volume claims will be deleted: {1}.', count, names);
    default:
      return isOne
        ? l10n.t('{0} {1} will be deleted.', kind, names)
        : l10n.t('{0} {1} objects will be deleted: {2}.', count, kind, names);
  }
}

/** The data directory of a known system, outside the pod's volumes. */
export interface UnkeptDirectory {
  readonly title: string;
  readonly path: string;
  /** With `changedVariable`, today's values put the data on a volume, but may be newer than the pod. */
  readonly basis: Pick<Basis, 'type'> | { readonly type: 'changedVariable'; readonly configMaps: Names };
  readonly hidingVolume?: string | undefined;
  readonly isCertain: boolean;
}

function directoryText({ title, path, basis }: UnkeptDirectory): string {
  switch (basis.type) {
    case 'setting':
      return l10n.t("{0} writes to {1}, which isn't on a volume.", title, path);
    case 'default':
      return l10n.t("{0} writes to {1} by default, which isn't on a volume.", title, path);
    case 'unreadable':
      return l10n.t(
        "Kube Sets can't read where {0} keeps its data, and the usual directory, {1}, isn't on a volume.",
        title,
        path,
      );
    case 'changedVariable':
      return l10n.t(
        "If {0} started before ConfigMap {1} got its data directory, it may still write to {2}, which isn't on a persistent volume.",
        title,
        namesText(basis.configMaps),
        path,
      );
  }
}
