/** Serves the web app that `npm run build` puts into dist/inspect. */

import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { extname, join, normalize, sep } from 'node:path';
import { BUILT_PAGE } from '../built-page.ts';

const contentTypes: Readonly<Record<string, string>> = {
  '.css': 'text/css; charset=utf-8',
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.json': 'application/json',
  '.map': 'application/json',
  '.svg': 'image/svg+xml',
  '.wasm': 'application/wasm',
  '.woff2': 'font/woff2',
};

/** Null if the app is not built. */
export function builtPage(): string | null {
  return existsSync(join(BUILT_PAGE, 'index.html')) ? BUILT_PAGE : null;
}

/**
 * `path` is the path of the URL. Responds with 404 if the folder has no such file. `head` is appended to the
 * <head> of an HTML file.
 */
export function sendFile(folder: string, path: string, response: ServerResponse, head = ''): void {
  const file = fileAt(folder, path);
  if (file === null) {
    response.writeHead(404, { 'content-type': 'text/plain; charset=utf-8' }).end('Page not found.\n');
    return;
  }
  response.writeHead(200, {
    'content-type': contentTypes[extname(file)] ?? 'application/octet-stream',
    'x-content-type-options': 'nosniff',
    // The names of all other files contain a hash of their content.
    'cache-control': extname(file) === '.html' ? 'no-cache' : 'max-age=31536000, immutable',
  });
  if (extname(file) === '.html') return void response.end(withHead(readFileSync(file, 'utf8'), head));
  createReadStream(file)
    .on('error', () => response.destroy())
    .pipe(response);
}

const withHead = (html: string, head: string) => html.replace('</head>', `${head}</head>`);

function fileAt(folder: string, path: string): string | null {
  const name = decoded(path);
  if (name?.includes('\0') !== false) return null;
  const file = normalize(join(folder, name.endsWith('/') ? `${name}index.html` : name));
  if (!file.startsWith(folder + sep)) return null;
  return existsSync(file) && statSync(file).isFile() ? file : null;
}

function decoded(path: string): string | null {
  try {
    return decodeURIComponent(path);
  } catch {
    return null;
  }
}
