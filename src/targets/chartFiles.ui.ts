import * as vscode from 'vscode';
import { exists } from '../host/files.ts';
import type { Manifest } from '../manifests/yaml/parse.ts';
import { declaresRelease } from '../render/gitops/releaseKinds.ts';

/** The templates of a chart may be this many folders deep, including those of its dependencies. */
const MAX_DEPTH = 8;

/** Returns whether the name of a file suggests that it has values. */
export function isValuesFile({ path }: vscode.Uri): boolean {
  const [folder, name = ''] = path.split('/').slice(-2);
  return /\.ya?ml$/.test(name) && (/values/i.test(name) || folder === 'ci' || folder === 'values');
}

/** Returns whether a file seems to have values for a chart, by its name or by its objects. */
export function hasChartValues(uri: vscode.Uri, manifest: Manifest | undefined): boolean {
  if (!manifest || manifest.templated) return false;
  if (/^helmCharts:/m.test(manifest.text)) return true;
  const objects = manifest.documents.flatMap((document) => document.objects);
  if (objects.length === 0) return isValuesFile(uri) && !uri.path.includes('/ci/');
  return objects.some(declaresRelease) && /\b(?:chart|chartRef|helm|values):/.test(manifest.text);
}

/** Returns the folder of the outermost chart that has this template, values file or `Chart.yaml`. */
export async function findChartFolder(file: vscode.Uri): Promise<vscode.Uri | undefined> {
  if (file.scheme !== 'file') return undefined;
  const isMetadata = isValuesFile(file) || /\/(?:Chart\.yaml|values\.schema\.json)$/.test(file.path);
  if (!isMetadata && !file.path.includes('/templates/')) return undefined;
  let chart: vscode.Uri | undefined;
  let folder = file;
  for (let depth = 0; depth < MAX_DEPTH; depth++) {
    folder = vscode.Uri.joinPath(folder, '..');
    const isPart = chart
      ? chart.path.startsWith(`${folder.path}/charts/`)
      : (isMetadata && depth < 2) || file.path.startsWith(`${folder.path}/templates/`);
    if (isPart && (await exists(vscode.Uri.joinPath(folder, 'Chart.yaml')))) chart = folder;
  }
  return chart;
}
