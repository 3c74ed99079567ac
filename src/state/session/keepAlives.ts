/** The reasons for which one context's session must stay alive: port forwards, streams, documents and running commands. */
export class KeepAlives {
  readonly #all = new Set<{ readonly namespace: string | undefined }>();

  /** Returns a function that removes the entry again. An entry without a namespace needs the session's client, but no watches. */
  add(namespace: string | undefined): () => void {
    const entry = { namespace };
    this.#all.add(entry);
    return () => this.#all.delete(entry);
  }

  get isEmpty(): boolean {
    return this.#all.size === 0;
  }

  /** The namespaces of the entries, without duplicates. */
  get namespaces(): readonly string[] {
    const namespaces = new Set<string>();
    for (const { namespace } of this.#all) {
      if (namespace !== undefined) namespaces.add(namespace);
    }
    return [...namespaces];
  }
}
