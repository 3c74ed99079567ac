import * as vscode from 'vscode';
import { cancelled, UserError } from '../../base/errors.ts';
import { shortListText } from '../../base/listText.ts';
import { memo } from '../../base/memo.ts';
import { sizeText } from '../../base/sizeText.ts';
import { withoutLinks } from '../../base/visible.ts';
import { notify, showDialog, withStatus } from '../../host/notify.ts';
import { pick } from '../../host/quickInput.ts';
import { forEachSelected } from '../../host/selection.ts';
import { confirmByName } from '../../operations/confirm.ui.ts';
import { type FilesDeps, makeReachable, withFileProgress } from './browseFiles.ui.ts';
import type { FileNode } from './filesView.ui.ts';
import { changeOf, type OpenVolume, uriOf } from './fileSystem.ui.ts';
import { volumeLabel } from './fileText.ts';
import {
  type Downloaded,
  type Entry,
  fileRequests,
  type Upload,
  type UploadPreview,
  type Volume,
  type VolumeUse,
} from './protocol.ts';

// The commands of the Files view.

type NodeType = Entry['type'] | 'volume';

/**
 * Returns the clicked row. VS Code passes none while it reloads the view, so the user then chooses among the
 * rows of these types, as in the other views.
 * @throws UserError (`cancelled`)
 */
async function nodeOf({ files }: FilesDeps, arg: unknown, ...types: readonly NodeType[]): Promise<FileNode> {
  if (isFileNode(arg)) return arg;
  const nodes = (await files()).nodes.filter(({ entry }) => types.includes(entry?.type ?? 'volume'));
  const choices = nodes.map((node) => {
    const { volume } = node.open;
    const description = [volumeLabel(volume) + node.path, volume.namespace, volume.context].join(' · ');
    return { label: node.entry?.name ?? volumeLabel(volume), description, node };
  });
  const { node } = await pick(choices, {
    title: vscode.l10n.t('The View Was Updating'),
    placeHolder: vscode.l10n.t('Select the row that you clicked'),
  });
  return node;
}

function isFileNode(row: unknown): row is FileNode {
  return typeof row === 'object' && row !== null && 'open' in row;
}

/**
 * Returns the selected rows without notes, or else the clicked one. VS Code passes the selection only if the
 * clicked row is a part of it.
 * @throws UserError if VS Code has lost some of them
 */
async function nodesOf(
  deps: FilesDeps,
  clicked: unknown,
  selected: unknown,
  ...types: readonly NodeType[]
): Promise<readonly FileNode[]> {
  const rows: readonly unknown[] = Array.isArray(selected) && selected.length > 1 ? selected : [clicked];
  if (rows.every(Boolean)) return rows.filter(isFileNode);
  if (rows.length === 1) return [await nodeOf(deps, clicked, ...types)];
  throw new UserError({
    code: 'conflict',
    message: vscode.l10n.t('The view was updating, so the selection is incomplete.'),
    remedy: vscode.l10n.t('Try again.'),
  });
}

/** Leaves out what a selected folder or volume contains. */
function outermost(nodes: readonly FileNode[]): readonly FileNode[] {
  return [...Map.groupBy(nodes, ({ open }) => open).values()].flatMap((ofVolume) => {
    const paths = new Set(ofVolume.map(({ path }) => path));
    const isInside = (path: string): boolean =>
      path !== '' && (paths.has(parentOf(path)) || isInside(parentOf(path)));
    return ofVolume.filter(({ path }) => !isInside(path));
  });
}

function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/'));
}

export async function refreshFiles({ files }: FilesDeps): Promise<void> {
  await (await files()).refresh();
}

export async function closeVolume(deps: FilesDeps, clicked?: unknown, selected?: unknown): Promise<void> {
  const volumes = (await nodesOf(deps, clicked, selected, 'volume')).filter(({ entry }) => !entry);
  const files = await deps.files();
  await forEachSelected(volumes, nameOf, ({ open }) => files.close(open));
}

function nameOf({ open, path }: FileNode): string {
  return path || volumeLabel(open.volume);
}

/** *Allow Changes* lets editors save the files of a volume, until it is closed. */
export async function allowFileChanges(deps: FilesDeps, ...args: readonly unknown[]): Promise<void> {
  // Only the palette passes no arguments. A lost row may belong to another volume than the editor.
  const target = args.length > 0 ? args[0] : vscode.window.activeTextEditor?.document.uri;
  const open =
    target instanceof vscode.Uri
      ? await (await deps.files()).volumeOf(target)
      : (await nodeOf(deps, target, 'volume')).open;
  await deps.worker.request(fileRequests.assertWritable, open.volume);
  const hasAutoSave = vscode.workspace.getConfiguration('files').get('autoSave') !== 'off';
  const { consent } = await confirmChange(deps, open.volume, {
    message: (place) => vscode.l10n.t('Allow changes to the files of {0}?', place),
    detail: hasAutoSave
      ? vscode.l10n.t('Auto Save is on, so even unfinished edits then replace the file in the volume.')
      : vscode.l10n.t('Saving a file then replaces it in the volume.'),
    action: vscode.l10n.t('Allow Changes'),
  });
  open.consent = consent;
  await refreshFiles(deps);
}

interface ChangeQuestion {
  readonly message: (place: string) => string;
  readonly detail: string;
  readonly action: string;
  /** A harmless action for Enter, if the change loses data. Choosing it cancels the change. */
  readonly instead?: { readonly title: string; run(): Promise<void> } | undefined;
}

/** Asks before a change, and warns if a pod uses the volume. @throws UserError (`cancelled`) */
async function confirmChange(deps: FilesDeps, volume: Volume, question: ChangeQuestion): Promise<OpenVolume> {
  const { usedBy, contextLabel, isProtected } = await deps.worker.request(fileRequests.use, volume);
  const place = vscode.l10n.t(
    '{0} in {1} (namespace {2})',
    volumeLabel(volume),
    contextLabel,
    volume.namespace,
  );
  const message = question.message(place);
  const detail = [question.detail];
  if (usedBy) {
    detail.push(
      vscode.l10n.t(
        'Pod {0} uses this volume. Changing the files of a running database can damage it.',
        usedBy.pod.name,
      ),
    );
  }
  // Enter chooses the first button, so that never loses data.
  const { instead, action } = question;
  const actions = instead ? [instead.title, action] : [action];
  const answer = await showDialog({ message, detail, actions });
  if (instead && answer === instead.title) await instead.run();
  if (answer !== action) throw cancelled();
  if (isProtected) await confirmByName(message, volume.name, { label: contextLabel });
  return { volume, consent: usedBy ? 'always' : 'whileUnused' };
}

function folderDownload(deps: FilesDeps, open: OpenVolume, path: string): ChangeQuestion['instead'] {
  return { title: vscode.l10n.t('Download Folder'), run: () => downloadFiles(deps, { open, path }) };
}

export async function deleteFile(deps: FilesDeps, clicked?: unknown, selected?: unknown): Promise<void> {
  const rows = await nodesOf(deps, clicked, selected, 'folder', 'file', 'link', 'special');
  // Select All includes the rows of volumes.
  const nodes = outermost(rows.filter(({ path }) => path !== ''));
  const [node] = nodes;
  if (!node || nodes.some(({ open }) => open !== node.open))
    throw new UserError({
      code: 'invalid',
      message: node
        ? vscode.l10n.t('Select only files and folders of one volume.')
        : vscode.l10n.t("Select the files and folders to delete. This command doesn't delete volumes."),
    });
  const { open } = node;
  const paths = nodes.map(({ path }) => path);
  await deps.worker.request(fileRequests.assertWritable, open.volume);
  const names = shortListText(paths);
  const confirmed = await confirmChange(deps, open.volume, {
    message: (place) => vscode.l10n.t('Permanently delete {0} from {1}?', names, place),
    action: vscode.l10n.t('Delete'),
    ...(paths.length === 1
      ? lossOfOne(deps, node)
      : {
          detail: vscode.l10n.t("The selected files and folders can't be restored."),
          instead: {
            title: vscode.l10n.t('Download Volume'),
            run: () => downloadFiles(deps, { open, path: '' }),
          },
        }),
  });
  try {
    await withStatus(vscode.l10n.t('Deleting {0}…', names), () =>
      forEachSelected(paths, String, (path) =>
        deps.worker.request(fileRequests.remove, changeOf(confirmed, path)),
      ),
    );
  } finally {
    await refreshFiles(deps);
  }
}

function lossOfOne(deps: FilesDeps, node: FileNode): Pick<ChangeQuestion, 'detail' | 'instead'> {
  const { open, path, entry } = node;
  return {
    detail:
      entry?.type === 'folder'
        ? vscode.l10n.t("The folder and everything in it can't be restored.")
        : vscode.l10n.t("The file ({0}) can't be restored.", sizeText(entry?.size ?? 0)),
    instead:
      entry?.type === 'file' || entry?.type === 'folder'
        ? { title: vscode.l10n.t('Download Instead'), run: () => downloadFiles(deps, node) }
        : folderDownload(deps, open, parentOf(path)),
  };
}

export async function uploadFiles(deps: FilesDeps, arg?: unknown): Promise<void> {
  const { worker } = deps;
  const { open, path } = await nodeOf(deps, arg, 'volume', 'folder');
  await worker.request(fileRequests.assertWritable, open.volume);
  const { source, label } = await chooseUpload();
  const preview = await withFileProgress(worker, vscode.l10n.t('Comparing files'), (_, token) =>
    worker.request(fileRequests.previewUpload, { volume: open.volume, path, source }, token),
  );
  const { replaced } = preview;
  const confirmed = await confirmChange(deps, open.volume, {
    message: (place) => vscode.l10n.t('Upload {0} to folder {1} of {2}?', label, path || '/', place),
    detail: uploadText(preview),
    instead: replaced.length > 0 ? folderDownload(deps, open, path) : undefined,
    action: replaced.length > 0 ? vscode.l10n.t('Upload and Replace') : vscode.l10n.t('Upload'),
  });
  try {
    await withFileProgress(worker, vscode.l10n.t('Uploading {0}', label), (id, token) =>
      worker.request(fileRequests.upload, { ...changeOf(confirmed, path), id, source, replaced }, token),
    );
    void notify(
      'information',
      vscode.l10n.t('Uploaded {0} to folder {1} of {2}.', label, path || '/', volumeLabel(open.volume)),
    );
  } finally {
    await refreshFiles(deps);
  }
}

/** On Windows and Linux, a dialog selects either files or folders. @throws UserError (`cancelled`) */
async function chooseUpload(): Promise<{ readonly source: Upload['source']; readonly label: string }> {
  const choices = [
    { label: vscode.l10n.t('Files…'), type: 'entries', options: { canSelectMany: true } },
    {
      label: vscode.l10n.t('Folders…'),
      description: vscode.l10n.t('Each becomes a subfolder'),
      type: 'entries',
      options: { canSelectMany: true, canSelectFiles: false, canSelectFolders: true },
    },
    {
      label: vscode.l10n.t('Contents of a Folder…'),
      description: vscode.l10n.t('Puts back what Download saved from here'),
      type: 'contents',
      options: { canSelectFiles: false, canSelectFolders: true },
    },
  ] as const;
  const { type, options } = await pick(choices, { placeHolder: vscode.l10n.t('Select what to upload') });
  const uris = await chooseLocal({ ...options, openLabel: vscode.l10n.t('Upload') });
  const names = shortListText(uris.map(({ path }) => path.split('/').findLast(Boolean) ?? path));
  return {
    source: { type, localPaths: uris.map(({ fsPath }) => fsPath) },
    label: type === 'contents' ? vscode.l10n.t('the contents of {0}', names) : names,
  };
}

function uploadText({ fileCount, size, replaced, kept, skipped }: UploadPreview): string {
  const sentences = [
    fileCount > 1 && vscode.l10n.t('The upload has {0} files ({1}).', fileCount, sizeText(size)),
    replaced.length > 0
      ? vscode.l10n.t('This permanently replaces {0}.', shortListText(replaced))
      : vscode.l10n.t('No file is replaced.'),
    kept.length > 0 && vscode.l10n.t('Existing files that stay: {0}.', shortListText(kept)),
    skipped.length > 0 && vscode.l10n.t('Links and special files are skipped: {0}.', shortListText(skipped)),
  ];
  return sentences.filter(Boolean).join(' ');
}

export async function downloadFiles(deps: FilesDeps, clicked?: unknown, selected?: unknown): Promise<void> {
  const { worker } = deps;
  const rows = outermost(await nodesOf(deps, clicked, selected, 'volume', 'folder', 'file'));
  const nodes = rows.filter(canDownload);
  if (nodes.length === 0)
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t("Select files or folders. Links and special files can't be downloaded."),
    });
  const [{ fsPath: localFolder }] = await chooseLocal({
    canSelectFiles: false,
    canSelectFolders: true,
    openLabel: vscode.l10n.t('Download Here'),
  });
  const copies: Copy[] = [];
  const uses = new Map<OpenVolume, Promise<VolumeUse>>();
  const names = nodes.map(baseName);
  try {
    await withFileProgress(worker, vscode.l10n.t('Downloading {0}', shortListText(names)), (id, token) =>
      forEachSelected(nodes, nameOf, async (node) => {
        const { open, path } = node;
        const { usedBy } = await memo(uses, open, () => worker.request(fileRequests.use, open.volume));
        const request = { id, volume: open.volume, path, localFolder };
        copies.push({ node, usedBy, ...(await worker.request(fileRequests.download, request, token)) });
      }),
    );
  } finally {
    reportDownload(rows, copies, localFolder);
  }
}

function baseName({ open, entry }: FileNode): string {
  return entry?.name ?? volumeLabel(open.volume);
}

function canDownload({ entry }: FileNode): boolean {
  return entry?.type !== 'link' && entry?.type !== 'special';
}

interface Copy extends Downloaded, Pick<VolumeUse, 'usedBy'> {
  readonly node: FileNode;
}

/** Says what has arrived of the selected rows, also after a failure or a cancellation. */
function reportDownload(rows: readonly FileNode[], copies: readonly Copy[], localFolder: string): void {
  const [first] = copies;
  if (!first) return;
  const isSingle = rows.length === 1;
  const isComplete = copies.length === rows.length;
  const prefixOf = (node: FileNode): string => (isSingle ? '' : `${baseName(node)}/`);
  const skipped = [
    ...rows.filter((row) => !canDownload(row)).map(({ path }) => path.slice(1)),
    ...copies.flatMap(({ node, skipped }) => skipped.map((path) => prefixOf(node) + path)),
  ];
  const pod = copies.find(({ usedBy }) => usedBy)?.usedBy?.pod.name;
  const warnings = [
    copies.some(({ hasChanged }) => hasChanged) &&
      vscode.l10n.t('The copy may be inconsistent: files changed meanwhile, or the pod became unreachable.'),
    skipped.length > 0 &&
      vscode.l10n.t(
        'The copy lacks {0}. Links, other volumes and deleted files are skipped.',
        shortListText(skipped),
      ),
    pod && vscode.l10n.t("Pod {0} uses this volume: the files of a running database aren't a backup.", pod),
  ].filter(Boolean);
  const ofSeveral = isComplete
    ? vscode.l10n.t('Downloaded {0} items to {1}.', rows.length, localFolder)
    : vscode.l10n.t('Downloaded {0} of {1} items to {2}.', copies.length, rows.length, localFolder);
  const text = [isSingle ? vscode.l10n.t('Downloaded {0}.', first.localPath) : ofSeveral, ...warnings];
  // VS Code shows only the first line of a notification without a button.
  const copy = vscode.l10n.t('Copy Path');
  const severity = isComplete && warnings.length === 0 ? 'information' : 'warning';
  const localPath = isSingle ? first.localPath : localFolder;
  void notify(severity, text.join(' '), copy).then((answer) =>
    answer === copy ? vscode.env.clipboard.writeText(localPath) : undefined,
  );
}

/** Returns files or folders that the worker can access. @throws UserError */
export async function chooseLocal(
  options: vscode.OpenDialogOptions,
): Promise<readonly [vscode.Uri, ...vscode.Uri[]]> {
  const [first, ...others] =
    (await vscode.window.showOpenDialog({ title: options.openLabel, ...options })) ?? [];
  if (!first) throw cancelled();
  if (first.scheme === 'file') return [first, ...others];
  throw new UserError({
    code: 'invalid',
    message: vscode.l10n.t('Select a location on the machine where Kube Sets runs.'),
  });
}

/** *Compare with…* opens the same file of another ordinal or node in the diff editor. */
export async function compareFile(deps: FilesDeps, arg?: unknown): Promise<void> {
  const { open, path, entry } = await nodeOf(deps, arg, 'file');
  const { volume } = open;
  const siblings = await deps.worker.request(fileRequests.siblings, volume);
  if (siblings.length === 0)
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t('No other pod has a volume like {0}.', volumeLabel(volume)),
    });
  const { sibling } = await pick(
    siblings.map((sibling) => ({ label: sibling.name, sibling })),
    { placeHolder: vscode.l10n.t('Select the volume to compare with') },
  );
  const other = await makeReachable(deps, sibling);
  await (await deps.files()).open(other);
  // One pod may show the whole volume, and the other only its subPath.
  const prefix = other.subPath === volume.subPath ? '' : `/${other.subPath}`;
  if (!path.startsWith(`${prefix}/`))
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t('Only {0} of {1} is mounted.', prefix, other.name),
    });
  const theirs = { volume: other, path: path.slice(prefix.length) };
  // The diff editor wouldn't show which side has failed.
  await deps.worker.request(fileRequests.stat, theirs).catch((error: unknown) => {
    if (!(error instanceof UserError)) throw error;
    throw new UserError({ ...error.toData(), message: `${other.name}: ${error.message}` });
  });
  const title = `${entry?.name} (${other.name} ↔ ${volume.name})`;
  await vscode.commands.executeCommand(
    'vscode.diff',
    uriOf(theirs),
    uriOf({ volume, path }),
    withoutLinks(title),
  );
}
