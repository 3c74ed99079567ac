/** Returns one spelling of a URI. VS Code escapes more characters than `URL` does, such as `+` and `@`. */
export function keyOf(uri: string): string {
  return uri.includes('%') ? uri.replace(/%(?!23|25|3F)[2-7][\dA-F]/gi, decodeURIComponent) : uri;
}

/** The result has no slash at its end. */
export function folderOf(uri: string): string {
  return uri.slice(0, uri.lastIndexOf('/'));
}

/** Returns the folders around a file or folder, the innermost first. */
export function foldersAbove(uri: string): readonly string[] {
  const folders: string[] = [];
  const pathStart = /^[^/]*(?:\/\/[^/]*)?/.exec(uri)?.[0].length ?? 0;
  for (let at = uri; at.length > pathStart;) folders.push((at = folderOf(at)));
  return folders;
}
