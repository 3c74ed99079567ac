import * as vscode from 'vscode';

export async function exists(uri: vscode.Uri): Promise<boolean> {
  return (await ifFound(vscode.workspace.fs.stat(uri))) !== undefined;
}

export async function ifFound<T>(read: Thenable<T>): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof vscode.FileSystemError) return undefined;
    throw error;
  }
}
