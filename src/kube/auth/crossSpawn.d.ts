declare module 'cross-spawn/lib/util/escape.js' {
  export function command(path: string): string;
  export function argument(text: string, escapesTwice: boolean): string;
}
