import * as l10n from '@vscode/l10n';
import type { UnwrittenPassword } from '../../plans/dialog/backupRiskTypes.ts';
import type { Risk } from '../../plans/dialog/riskTypes.ts';
import type { Passwords } from '../../plans/model/backup.ts';
import { invalidError } from '../../plans/model/errors.ts';
import {
  controllerOf,
  hasType,
  isSet,
  type SetItem,
  type SimulatedObject,
  stepObject,
  types,
} from '../../plans/model/item.ts';
import { isUnchecked } from '../../plans/model/model.ts';
import type { Snapshot } from '../../plans/preflight/snapshot.worker.ts';
import { deniedText } from '../../plans/preflight/trySteps.worker.ts';
import { podSpecOf } from '../../plans/risks/metData/handovers.ts';
import { passwordVariables } from '../../plans/risks/metData/passwords.ts';
import { knownText, readValue, type Value } from '../../plans/risks/metData/settings.ts';
import { refersTo } from '../../plans/risks/neighborRisks.ts';
import type { RestoreStep } from '../../plans/steps/helpers/copySteps.ts';
import { findGeneratedSecret, findPodReferences } from '../../state/needs/references.ts';
import { ownerText } from '../../state/objects/managers.ts';
import { systemFacts } from '../../systems/images.ts';
import { type Configuration, serversOf } from './servers.worker.ts';

// The values that open a set's data. They are matched by variable, so a Secret may have any name.

/** Returns the passwords of a set, and a risk that says whether the backup has them. */
export function collectPasswords(
  snapshot: Snapshot,
  configuration: Configuration,
  set: SetItem,
): { readonly passwords: Passwords; readonly risks: readonly Risk[] } {
  const generated = findGeneratedSecret(set.raw)?.name;
  const values = serversOf(configuration, set).flatMap(({ name, image, start }) => {
    const facts = systemFacts(image);
    const read = (variable: string) => ({
      variable,
      value: readValue(variable, podSpecOf(set), name, configuration.find),
    });
    if (facts) return passwordVariables(facts).map(read);
    // Of a program that we don't know, each generated value may open the data.
    const isGenerated = ({ source }: Value['keys'][number]) =>
      source.kind === 'Secret' && source.name === generated;
    return [...start.env.keys()].map(read).filter(({ value }) => value?.keys.some(isGenerated));
  });
  const texts = values.flatMap(({ variable, value }) => (value ? { variable, text: knownText(value) } : []));
  const passwords = Object.fromEntries(
    texts.flatMap(({ variable, text }) => (text ? [[variable, text]] : [])),
  );
  // Without reading a Secret, it is unknown whether `envFrom` takes a password from it.
  const mayBeImported = texts.length === 0 && values.length > 0 && configuration.unread.length > 0;
  if (mayBeImported || texts.some(({ text }) => text === undefined)) {
    const reason = configuration.unread.length === 0 ? 'missing' : unreadReason(snapshot);
    return { passwords, risks: [{ code: 'backup-password', contents: reason }] };
  }
  return { passwords, risks: [{ code: 'backup-password', contents: texts.length > 0 ? 'saved' : 'none' }] };
}

function unreadReason({ readsSecrets }: Snapshot): 'forbidden' | 'setting' {
  return readsSecrets ? 'forbidden' : 'setting';
}

interface PasswordPlan {
  readonly secrets: RestoreStep['secrets'];
  readonly risks: readonly Risk[];
}

/** Plans to give a set the passwords of a backup. @throws UserError if another StatefulSet reads one */
export async function planPasswords(
  snapshot: Snapshot,
  configuration: Configuration,
  set: SetItem,
  passwords: Passwords,
): Promise<PasswordPlan> {
  const writes = new Map<SimulatedObject, Record<string, string>>();
  const risks: Risk[] = [];
  for (const [variable, text] of Object.entries(passwords)) {
    const target = findTarget(snapshot, configuration, set, variable, text);
    if (!target) continue;
    if ('reason' in target) risks.push({ code: 'password-not-restored', variable, ...target });
    else {
      const data = writes.get(target.secret) ?? {};
      const encoded = Buffer.from(text).toString('base64');
      if ((data[target.key] ?? encoded) !== encoded)
        throw invalidError(
          l10n.t('The backup has two passwords for key "{0}" of Secret {1}.', target.key, target.secret.name),
          l10n.t('Give {0} a key of its own.', variable),
        );
      writes.set(target.secret, { ...data, [target.key]: encoded });
    }
  }
  for (const [secret, data] of writes)
    risks.push({
      code: 'password-restored',
      name: secret.name,
      ...(await findReaders(snapshot, set, secret, Object.keys(data))),
    });
  return {
    secrets: [...writes].map(([secret, data]) => ({ object: stepObject(secret), patch: { data } })),
    risks,
  };
}

/** Returns the key to write, or why there is none. Returns undefined if the variable has this value. */
function findTarget(
  snapshot: Snapshot,
  configuration: Configuration,
  set: SetItem,
  variable: string,
  text: string,
):
  | { readonly secret: SimulatedObject; readonly key: string }
  | Omit<UnwrittenPassword, 'variable'>
  | undefined {
  const { find, unread } = configuration;
  const [value] = serversOf(configuration, set).flatMap(
    ({ name }) => readValue(variable, podSpecOf(set), name, find) ?? [],
  );
  if (!value) return { reason: unread.length > 0 ? unreadReason(snapshot) : 'noVariable' };
  if (knownText(value) === text) return undefined;
  const [first, second] = value.keys;
  const isWholeKey = first?.value === undefined || first.value.trimEnd() === value.text?.trimEnd();
  if (first?.source.kind !== 'Secret' || second || !isWholeKey) return { reason: 'notInSecret' };
  const { name, key } = first.source;
  if (unread.includes(name)) return { reason: unreadReason(snapshot) };
  const secret = find(first.source);
  if (!secret)
    throw invalidError(
      l10n.t("Secret {0} doesn't exist.", name),
      l10n.t('Run Apply Manifest first, or create it.'),
    );
  const owner = ownerText(secret.kind, secret.raw.metadata);
  if (owner !== undefined) return { reason: 'managed', secret: name, owner };
  return secret.raw['immutable'] === true ? { reason: 'immutable', secret: name } : { secret, key };
}

const OTHER_READERS = [types.Deployment, types.CronJob, types.Pod];

async function findReaders(
  snapshot: Snapshot,
  set: SetItem,
  secret: SimulatedObject,
  keys: readonly string[],
) {
  const { namespace } = set;
  await snapshot.require(types.StatefulSet, namespace);
  if (isUnchecked(snapshot, types.StatefulSet, namespace))
    throw invalidError(deniedText('list statefulsets'));
  const sets = snapshot.all.filter(isSet).filter((other) => other.uid !== set.uid && refersTo(other, secret));
  const readsKey = (other: SetItem): boolean =>
    findPodReferences(podSpecOf(other)).some(
      ({ kind, name, key }) =>
        kind === 'Secret' && name === secret.name && (key === undefined || keys.includes(key)),
    );
  const database = sets.find((other) => hasType(other, types.StatefulSet) && readsKey(other));
  if (database)
    throw invalidError(
      l10n.t(
        "StatefulSet {0} also reads Secret {1}, so the backup's password could lock it out.",
        database.name,
        secret.name,
      ),
      l10n.t('Give {0} a Secret of its own first.', set.name),
    );
  const lists = await Promise.all(OTHER_READERS.map((type) => snapshot.listIfAllowed(type, namespace)));
  const others = lists
    .flatMap((list) => list ?? [])
    .filter((item) => !controllerOf(item) && refersTo(item, secret));
  const readers = [...sets.filter(readsKey), ...others].map(({ kind, name }) => `${kind} ${name}`);
  return { readers, areAllKnown: !lists.includes(undefined) };
}
