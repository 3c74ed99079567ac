/** Returns cryptographically random bytes, e.g. `crypto.getRandomValues(new Uint8Array(count))`. */
export type RandomBytes = (count: number) => Uint8Array;

const letters = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';

/** Returns a password of letters and digits, so it needs no quoting in YAML, shells or connection strings. */
export function password(random: RandomBytes, length = 24): string {
  // Discard bytes at or above this limit, because they would make some characters more likely than others.
  const limit = 256 - (256 % letters.length);
  let result = '';
  while (result.length < length) {
    for (const byte of random(length)) {
      if (byte < limit && result.length < length) result += letters.charAt(byte % letters.length);
    }
  }
  return result;
}
