import { recently } from '../base/memo.ts';
import { isLoopbackHost } from './container.ts';
import type { Start } from './definition.ts';
import type { Server } from './server.ts';

/** Splits before `--name` or `-name`, and at PostgreSQL's `-c name=value`. */
const optionStart = /(?:^| )-c | (?=--?[a-z])/;
const valueSeparator = /:\s|[\s=]/;
/** A configuration file, a script, or an address option in an earlier command. */
const maySetAddress = /--config(?!svr)| -f |\.sh\b|bind_ip|listen.client/i;
/** Matches `mongod $FLAGS`, but not `mongod --replSet $NAME`. */
const variableWithOptions = /(?<!--(?:replSet|name|port))(?:^| )"?\$/;
const hostInUrl = /^\w+:\/\/(.*):\d{1,5}$/;
/** Redis marks an optional address with a dash. `_local_` is Elasticsearch's name. */
const otherLoopbacks = new Set(['::1', '-::1', '_local_']);

interface ServerStart extends Server, Start {
  /** True for a well-known image whose variables are all in `env`. */
  readonly hasDefaults: boolean;
  /** The text of the configuration files that the command line names. */
  readonly config: string;
}

/** Returns the setting that must change before other pods can connect, if there certainly is one. */
export function localhostSetting(start: ServerStart): string | undefined {
  const { facts, env, commandLine, config } = start;
  const { settings = [], findLocalVariable, findMissingOption } = facts.address ?? {};
  if (findLocalVariable) return findLocalVariable(start, isLocal);
  // Earlier commands of a script can start a temporary server.
  const commands = commandLine
    .replaceAll('\\\n', ' ')
    .trim()
    .split(/[;&\n]/);
  const lastCommand = commands.at(-1) ?? '';
  const options = lastCommand.split(optionStart).map(toEntry);
  for (const name of settings) {
    const entry = options.findLast(([key]) => key === name) ?? entriesIn(config).get(name);
    if (entry || env.has(name)) return isLocal(entry?.slice(1).join() ?? env.get(name)) ? name : undefined;
  }
  const mayBeSet = maySetAddress.test(commandLine) || variableWithOptions.test(lastCommand);
  return start.hasDefaults && !mayBeSet ? findMissingOption?.(start, lastCommand) : undefined;
}

const toEntry = (line: string): readonly string[] => line.trim().split(valueSeparator);

/** Returns the last entry for each key of a configuration. */
const entriesIn = recently(
  (config) =>
    new Map(
      config
        .split('\n')
        .map(toEntry)
        .map((entry) => [entry[0], entry]),
    ),
);

/** Takes a list of hosts or URLs. */
function isLocal(list = ''): boolean {
  const addresses = list.split(/[\s,"']/).filter(Boolean);
  const hosts = addresses.map((address) => hostInUrl.exec(address)?.[1] ?? address);
  return hosts.length > 0 && hosts.every((host) => isLoopbackHost(host) || otherLoopbacks.has(host));
}
