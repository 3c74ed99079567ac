import type { PageStart } from './page.ts';

interface Parts {
  /** Only the script and the style sheet with this nonce can be loaded. */
  readonly nonce: string;
  /** The address of the folder with `page.js`, `page.css` and the font of the icons. */
  readonly folder: string;
  /** The origin of `folder`, as a source of a content security policy. */
  readonly source: string;
  readonly start: PageStart;
}

/** Returns the webview's HTML, which loads only its script, styles and font, and can't open connections. */
export function pageHtml({ nonce, folder, source, start }: Parts): string {
  const policy = `default-src 'none'; script-src 'nonce-${nonce}'; style-src 'nonce-${nonce}'; font-src ${source}; base-uri 'none'; form-action 'none'`;
  return `<!DOCTYPE html>
<html>
  <head>
    <meta charset="utf-8">
    <meta http-equiv="Content-Security-Policy" content="${policy}">
    <title>Kube Sets</title>
    <link rel="stylesheet" nonce="${nonce}" href="${folder}/page.css">
  </head>
  <body>
    <main></main>
    <script type="application/json" id="start">${JSON.stringify(start).replaceAll('<', '\\u003c')}</script>
    <script type="module" nonce="${nonce}" src="${folder}/page.js"></script>
  </body>
</html>`;
}
