import type { MapStart } from './map.ts';

interface Parts {
  /** Only the script and the style sheet with this nonce can be loaded. */
  readonly nonce: string;
  /** Addresses of the script and the style sheet. */
  readonly script: string;
  readonly style: string;
  readonly start: MapStart;
}

/** Returns the page of the map's webview. The page can load only its script and style sheet, and can't open connections. */
export function mapPage({ nonce, script, style, start }: Parts): string {
  const policy = `default-src 'none'; script-src 'nonce-${nonce}'; style-src 'nonce-${nonce}'`;
  return `<!DOCTYPE html>
<html>
  <head>
    <meta charset="utf-8">
    <meta http-equiv="Content-Security-Policy" content="${policy}">
    <link rel="stylesheet" nonce="${nonce}" href="${style}">
  </head>
  <body>
    <header>
      <div id="legend" role="group"></div>
      <label><span id="question"></span><select id="choice"></select></label>
      <button id="toggle"></button>
    </header>
    <p id="status" role="status"></p>
    <p id="empty"></p>
    <main id="window"><canvas id="canvas" tabindex="0" role="application"></canvas><div id="spacer"></div><div id="ring" hidden></div></main>
    <main id="tableWindow" hidden><table id="table"></table></main>
    <div id="tooltip" hidden></div>
    <div id="announcement" aria-live="polite"></div>
    <script type="application/json" id="start">${JSON.stringify(start).replaceAll('<', '\\u003c')}</script>
    <script type="module" nonce="${nonce}" src="${script}"></script>
  </body>
</html>`;
}
