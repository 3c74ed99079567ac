/**
 * Returns the index of the first character that Go's `encoding/base64` rejects, or undefined for valid text.
 * Go requires padding. It ignores line breaks and any leftover bits after the last byte.
 */
export function base64Stop(text: string): number | undefined {
  // Fast path, because values can be large.
  if (/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text)) return undefined;
  let inGroup = 0;
  let index = 0;
  for (; index < text.length; index++) {
    const char = text.charAt(index);
    if (char === '\n' || char === '\r') continue;
    if (char === '=') return paddingStop(text, index, inGroup);
    if (!/[A-Za-z0-9+/]/.test(char)) return index;
    inGroup = (inGroup + 1) % 4;
  }
  return inGroup === 0 ? undefined : index;
}

function paddingStop(text: string, start: number, inGroup: number): number | undefined {
  if (inGroup < 2) return start;
  const padding = inGroup === 2 ? /^=[\r\n]*=/.exec(text.slice(start))?.[0] : '=';
  if (padding === undefined) return start + 1;
  const rest = text.slice(start + padding.length);
  const more = rest.search(/[^\r\n]/);
  return more < 0 ? undefined : text.length - rest.length + more;
}

/** Decodes text that `base64Stop` accepts. */
export function decodeBase64(text: string): Uint8Array {
  return Uint8Array.from(atob(text.replace(/[\r\n]/g, '')), (char) => char.charCodeAt(0));
}

/** Decodes UTF-8. Returns undefined for binary data. */
export function decodeText(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes);
  } catch {
    // TextDecoder throws only for invalid UTF-8.
    return undefined;
  }
}

export function encodeBase64(text: string): string {
  let binary = '';
  for (const byte of new TextEncoder().encode(text)) binary += String.fromCharCode(byte);
  return btoa(binary);
}

/** Returns the decoded size in bytes without decoding the text. */
export function decodedSize(text: string): number {
  const digits = text.replace(/[\r\n=]/g, '').length;
  return Math.floor((digits * 3) / 4);
}
