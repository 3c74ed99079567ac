/** Skips whitespace and comments from `at`, which must not be in a scalar. */
export function skipTrivia(text: string, at: number): number {
  const trivia = /(?:[ \t\r\n\uFEFF]+|(?<=[\s,[\]{}:"'-]|^)#[^\r\n]*)*/y;
  trivia.lastIndex = at;
  trivia.test(text);
  return trivia.lastIndex;
}
