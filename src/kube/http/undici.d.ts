declare module 'undici/lib/core/symbols.js' {
  /** `kHTTP2Session` is the key under which a socket has its HTTP/2 session. */
  const symbols: { readonly kHTTP2Session: symbol };
  export = symbols;
}
