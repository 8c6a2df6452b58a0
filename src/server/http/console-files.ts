import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { HttpRefusal } from './problem.js';

/** The console's files. The list is fixed, so no part of a URL ever becomes a file name. */
const FILES = [
  { url: '/', name: 'index.html', type: 'text/html; charset=utf-8' },
  { url: '/console.js', name: 'console.js', type: 'text/javascript; charset=utf-8' },
  { url: '/console.css', name: 'console.css', type: 'text/css; charset=utf-8' },
  { url: '/icon.svg', name: 'icon.svg', type: 'image/svg+xml' },
];

const HEADERS = {
  // Nothing inline runs, nothing comes from elsewhere, no text becomes markup, and no page frames the console.
  'content-security-policy':
    "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; " +
    "require-trusted-types-for 'script'",
  'referrer-policy': 'same-origin',
  'cache-control': 'no-cache',
};

export function isConsoleFile(route: string | undefined): boolean {
  return FILES.some(({ url }) => url === route);
}

export function serveConsole(app: FastifyInstance, directory: string): void {
  for (const { url, name, type } of FILES) {
    let file: Awaited<ReturnType<typeof load>> | undefined;
    app.get(url, async (request, reply) => {
      file ??= await load(join(directory, name));
      reply.headers(HEADERS).header('etag', file.etag);
      return request.headers['if-none-match'] === file.etag
        ? reply.code(304).send()
        : reply.type(type).send(file.bytes);
    });
  }
}

async function load(path: string): Promise<{ bytes: Buffer; etag: string }> {
  const bytes = await readFile(path).catch((error: NodeJS.ErrnoException) => {
    throw error.code === 'ENOENT'
      ? new HttpRefusal(404, 'the console is not built; run `npm run build`')
      : error;
  });
  return { bytes, etag: `"${createHash('sha256').update(bytes).digest('base64url')}"` };
}
