import * as l10n from '@vscode/l10n';
import { at } from '../../yaml/nodes.ts';
import { configKeyFault, meantConfigKey } from '../formats/names.ts';
import type { Constraint } from './constraint.ts';

// Validation of ConfigMaps and Secrets: pkg/apis/core/validation/validation.go in k8s.io/kubernetes.

/** The fields whose keys become file names. */
export const dataFields: Readonly<Record<string, readonly string[]>> = {
  ConfigMap: ['data', 'binaryData'],
  Secret: ['data', 'stringData'],
};

export const configConstraints: readonly Constraint[] = [
  ...Object.entries(dataFields).map(([type, fields]): Constraint => ({
    type,
    fields,
    keys: true,
    format: configKeyFault,
    nearest: meantConfigKey,
    empty: true,
  })),
  {
    type: 'ConfigMap',
    fields: ['data'],
    keys: true,
    format: (key, { node }) =>
      at(node, 'binaryData', key) ? l10n.t("it's also in {0}", 'binaryData') : undefined,
  },
];
