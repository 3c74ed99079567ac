import * as vscode from 'vscode';
import { cancelled, UserError } from '../../base/errors.ts';
import { shortListText } from '../../base/listText.ts';
import { withoutLinks } from '../../base/visible.ts';
import { notify, showDialog, withStatus } from '../../host/notify.ts';
import { pick } from '../../host/quickInput.ts';
import { forEachSelected } from '../../host/selection.ts';
import { confirmByName } from '../../operations/confirm.ui.ts';
import { type FilesDeps, makeReachable, withFileProgress } from './browseFiles.ui.ts';
import type { FileNode } from './filesView.ui.ts';
import { changeOf, type OpenVolume, uriOf } from './fileSystem.ui.ts';
import { sizeText } from '../../base/sizeText.ts';
import { volumeLabel } from './fileText.ts';
import { type Entry, fileRequests, type Upload, type UploadPreview, type Volume } from './protocol.ts';

// The commands of the Files view.

/**
 * Returns the clicked row. VS Code passes none while it reloads the view, so the user then chooses among the
 * rows of these types, as in the other views.
 * @throws UserError (`cancelled`)
 */
async function nodeOf(
  { files }: FilesDeps,
  arg: unknown,
  ...types: readonly (Entry['type'] | 'volume')[]
): Promise<FileNode> {
  if (typeof arg === 'object' && arg !== null && 'open' in arg) return arg as FileNode;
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

export async function refreshFiles({ files }: FilesDeps): Promise<void> {
  await (await files()).refresh();
}

export async function closeVolume(deps: FilesDeps, arg?: unknown): Promise<void> {
  const { open } = await nodeOf(deps, arg, 'volume');
  await (await deps.files()).close(open);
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
  const node = await nodeOf(deps, clicked, 'folder', 'file', 'link', 'special');
  const { open } = node;
  const paths = outermostPaths(
    node,
    node === clicked && Array.isArray(selected) ? (selected as FileNode[]) : [],
  );
  await deps.worker.request(fileRequests.assertWritable, open.volume);
  const names = shortListText(paths);
  const confirmed = await confirmChange(deps, open.volume, {
    message: (place) => vscode.l10n.t('Permanently delete {0} from {1}?', names, place),
    action: vscode.l10n.t('Delete'),
    ...(paths.length === 1 && paths[0] === node.path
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

/** Leaves out what a selected folder contains. @throws UserError unless all rows are entries of one volume */
function outermostPaths(clicked: FileNode, selected: readonly FileNode[]): readonly string[] {
  if (selected.some(({ open, entry }) => open !== clicked.open || !entry))
    throw new UserError({
      code: 'invalid',
      message: vscode.l10n.t('Select only files and folders of one volume.'),
    });
  const paths = [...new Set([...selected, clicked].map(({ path }) => path))];
  return paths.filter((path) => !paths.some((other) => path.startsWith(`${other}/`)));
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
        : folderDownload(deps, open, path.slice(0, path.lastIndexOf('/'))),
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

export async function downloadFiles(deps: FilesDeps, arg?: unknown): Promise<void> {
  const { worker } = deps;
  const { open, path, entry } = await nodeOf(deps, arg, 'volume', 'folder', 'file');
  const { volume } = open;
  const [folder] = await chooseLocal({
    canSelectFiles: false,
    canSelectFolders: true,
    openLabel: vscode.l10n.t('Download Here'),
  });
  const { usedBy } = await worker.request(fileRequests.use, volume);
  const title = vscode.l10n.t('Downloading {0}', entry?.name ?? volumeLabel(volume));
  const { localPath, skipped, hasChanged } = await withFileProgress(worker, title, (id, token) =>
    worker.request(fileRequests.download, { id, volume, path, localFolder: folder.fsPath }, token),
  );
  const sentences = [
    vscode.l10n.t('Downloaded {0}.', localPath),
    hasChanged &&
      vscode.l10n.t('The copy may be inconsistent: files changed meanwhile, or the pod became unreachable.'),
    skipped.length > 0 &&
      vscode.l10n.t(
        'The copy lacks {0}. Links, other volumes and deleted files are skipped.',
        shortListText(skipped),
      ),
    usedBy &&
      vscode.l10n.t(
        "Pod {0} uses this volume: the files of a running database aren't a backup.",
        usedBy.pod.name,
      ),
  ].filter(Boolean);
  // VS Code shows only the first line of a notification without a button.
  const copy = vscode.l10n.t('Copy Path');
  void notify(sentences.length > 1 ? 'warning' : 'information', sentences.join(' '), copy).then((answer) =>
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
