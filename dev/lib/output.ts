export interface Output {
  write(text: string): void;
}

export const screen: Output = { write: (text) => void process.stdout.write(text) };

/** Keeps output that may have to be shown later. */
export class BufferedOutput implements Output {
  #text = '';

  write(text: string): void {
    this.#text += text;
  }

  moveTo(other: Output): void {
    other.write(this.#text);
    this.#text = '';
  }
}
