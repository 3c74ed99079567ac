const forRepository = /<!-- repository only -->[^]*?<!-- end -->\n*/g;
const picture = /^!\[[^\]]*\]\([^)]*\)\n*/gm;
/** A relative link that only says where to read more: it follows a sentence, and ends the line. */
const furtherReading = /(?<=\.) \[[^\]]*\]\((?!https:)[^)]*\)$/gm;
const relativeLink = /\[([^\]]*)\]\((?!https:)[^)]*\)/g;

/**
 * Turns the README into the page of the installed extension. It omits the parts between
 * `<!-- repository only -->` and `<!-- end -->`. VS Code loads pictures and links only from the web, so
 * without a repository to load them from, it omits those, too.
 */
export function extensionPage(readme: string, hasRepository: boolean): string {
  const page = readme.replace(forRepository, '');
  if (hasRepository) return page;
  return page.replace(picture, '').replace(furtherReading, '').replace(relativeLink, '$1');
}
