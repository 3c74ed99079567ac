import type { Rule } from './rule.ts';
import * as logPositions from './rules/agents/logPositions.ts';
import * as nodeAgents from './rules/agents/nodeAgents.ts';
import * as budgets from './rules/budgets.ts';
import * as claims from './rules/claims.ts';
import * as commands from './rules/commands.ts';
import * as configFiles from './rules/configFiles.ts';
import * as constraints from './rules/constraints.ts';
import * as daemonSets from './rules/daemonSets.ts';
import * as environment from './rules/environment.ts';
import * as fields from './rules/fields.ts';
import * as generatedSecrets from './rules/generatedSecrets.ts';
import * as hostPorts from './rules/hostPorts.ts';
import * as images from './rules/images.ts';
import * as immutable from './rules/immutable.ts';
import * as jobs from './rules/jobs.ts';
import * as metadata from './rules/metadata.ts';
import * as mounts from './rules/mounts.ts';
import * as peers from './rules/peers.ts';
import * as podAnnotations from './rules/podAnnotations.ts';
import * as priorities from './rules/priorities.ts';
import * as probes from './rules/probes.ts';
import * as references from './rules/references.ts';
import * as resources from './rules/resources.ts';
import * as roles from './rules/roles.ts';
import * as scheduling from './rules/scheduling.ts';
import * as secrets from './rules/secrets.ts';
import * as security from './rules/security.ts';
import * as selectors from './rules/selectors.ts';
import * as serviceAddresses from './rules/serviceAddresses.ts';
import * as services from './rules/services.ts';
import * as databases from './rules/systems/databases.ts';
import * as databaseVolumes from './rules/systems/databaseVolumes.ts';
import * as imageVariables from './rules/systems/imageVariables.ts';
import * as members from './rules/systems/members.ts';
import * as memory from './rules/systems/memory.ts';
import * as mongodb from './rules/systems/mongodb.ts';
import * as settings from './rules/systems/settings.ts';
import * as types from './rules/types.ts';
import * as updates from './rules/updates.ts';
import * as values from './rules/values.ts';
import * as volumes from './rules/volumes.ts';

export const rules: readonly Rule[] = [
  budgets,
  claims,
  commands,
  configFiles,
  constraints,
  daemonSets,
  databaseVolumes,
  databases,
  environment,
  fields,
  hostPorts,
  imageVariables,
  images,
  immutable,
  jobs,
  logPositions,
  members,
  memory,
  metadata,
  mongodb,
  settings,
  mounts,
  nodeAgents,
  peers,
  podAnnotations,
  priorities,
  probes,
  references,
  resources,
  roles,
  scheduling,
  secrets,
  generatedSecrets,
  security,
  selectors,
  serviceAddresses,
  services,
  types,
  updates,
  values,
  volumes,
].flatMap((module) => Object.values(module).filter(isRule));

function isRule(exported: unknown): exported is Rule {
  return typeof exported === 'object' && exported !== null && 'check' in exported;
}
