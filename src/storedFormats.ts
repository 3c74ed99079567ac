import { isMap } from './base/json.ts';
import {
  anyOf,
  entryOf,
  exactly,
  isNumber,
  isString,
  listOf,
  mapOf,
  objectWith,
  optional,
  type Shape,
} from './base/shapes.ts';
import type { StoredHints } from './features/editor/render/renderings.ui.ts';
import type { Volume } from './features/files/protocol.ts';
import type { StoredVolumes } from './features/files/unclosedVolumes.ui.ts';
import type { StartForward } from './features/forward/protocol.ts';
import type { StoredForwards } from './features/forward/rememberForwards.ui.ts';
import type { StoredChoices } from './host/choices.ts';
import type { StoredIds } from './host/clusterIds.ts';
import { eachEntry, eachItem, type Formats, whole } from './host/storedState.ts';
import type { StoredEdit, StoredEdits } from './operations/edit/liveEdits.ui.ts';
import type { StoredSets } from './operations/volumes/savedSets.ui.ts';
import type { SavedSet } from './plans/model/savedSet.ts';
import type { SetRef } from './state/objects/refs.ts';

// Every later release must open what a release has stored: see "Stored state" in docs/architecture.md.

/** Accepts only texts for which `Uri.parse` doesn't throw. */
const isUri: Shape<string> = (value): value is string =>
  isString(value) && /^\w[\w+.-]*:(?!\/{4})/.test(value);

function isDefinition(value: unknown): value is string {
  try {
    return isString(value) && objectWith({ spec: isMap })(JSON.parse(value));
  } catch {
    // The parser's message would quote the text.
    return false;
  }
}

const inNamespace = { context: isString, clusterId: optional(isString), namespace: isString };
const objectRef = { ...inNamespace, name: isString, uid: isString };
const setKind = exactly('StatefulSet', 'DaemonSet');

const forward = objectWith<StartForward>({
  identity: objectWith<StartForward['identity']>({
    ...inNamespace,
    member: anyOf(
      objectWith({ type: exactly('ordinal'), set: isString, ordinal: isNumber }),
      objectWith({ type: exactly('node'), set: isString, node: isString }),
      objectWith({ type: exactly('pod'), name: isString }),
      objectWith({ type: exactly('set'), set: isString, setKind }),
    ),
    podUid: optional(isString),
    remotePort: anyOf(isNumber, isString),
  }),
  localPort: isNumber,
  memberPorts: optional(mapOf(isNumber)),
});

const volume = objectWith<Volume>({
  ...objectRef,
  podVolume: optional(isString),
  subPath: optional(isString),
});

const chart = objectWith({
  values: listOf(isUri),
  release: optional(anyOf(exactly('none'), objectWith({ name: isString, namespace: isString }))),
});

const setRef = objectWith<SetRef>({ ...objectRef, kind: setKind });

const unsavedEdit = objectWith<StoredEdit>({
  id: isString,
  set: objectWith<StoredEdit['set']>({
    ...objectRef,
    kind: anyOf(setKind, exactly('ConfigMap')),
    usedBy: optional(setRef),
  }),
  contextLabel: isString,
  openedAt: isNumber,
  base: isMap,
});

const savedSet = objectWith<SavedSet>({
  set: setRef,
  manifest: isDefinition,
  heldTemplate: optional(isMap),
  savedAt: optional(isNumber),
});

export const workspaceFormats: Formats<StoredForwards & StoredVolumes & StoredChoices & StoredEdits> = {
  forwards: eachItem(entryOf(forward)),
  unclosedVolumes: eachItem(entryOf(volume)),
  unsavedEdits: eachItem(unsavedEdit),
  context: whole(isString),
  namespaces: eachItem(isString),
  namespacesByContext: eachItem(entryOf(listOf(isString))),
  'overlays.*': eachItem(isUri),
  'scaffold.*': eachEntry(isString, isString),
  lastScaffold: whole(isUri),
  backupPlace: whole(isUri),
  charts: eachEntry(isUri, chart),
  'remoteChart.*': whole(objectWith({ repository: isString, name: isString, version: isString })),
};

export const globalFormats: Formats<StoredSets & StoredIds & StoredHints> = {
  replacements: eachItem(savedSet),
  'kubesets.clusterIds': eachEntry(isString, isString),
  helmMentioned: whole(exactly(true)),
};
