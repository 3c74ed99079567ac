import * as vscode from 'vscode';

export async function exists(uri: vscode.Uri): Promise<boolean> {
  return (await ifFound(vscode.workspace.fs.stat(uri))) !== undefined;
}

/** Returns undefined only if the file is certainly missing, so that writing it loses nothing. */
export async function statOf(uri: vscode.Uri): Promise<vscode.FileStat | undefined> {
  try {
    return await vscode.workspace.fs.stat(uri);
  } catch (error) {
    if (error instanceof vscode.FileSystemError && error.code === 'FileNotFound') return undefined;
    throw error;
  }
}

export async function ifFound<T>(read: Thenable<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof vscode.FileSystemError) return undefined;
    throw error;
  }
}
