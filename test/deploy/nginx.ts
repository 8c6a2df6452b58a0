import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { freePorts } from '../../bench/free-ports.js';
import { findProgram } from '../../bench/server-process.js';
import type { RunningNode } from '../../src/embedded.js';
import { codeBlocks } from '../docs/markdown.js';
import { CERTIFICATES } from '../support/certificates.js';
import { askHttp } from '../support/http-api.js';
import { reportNotInstalled } from '../support/not-tested.js';
import { waitUntil } from '../support/wait-until.js';

/** Undefined: it is not installed. */
export const NGINX_PATH = findProgram('nginx');
if (NGINX_PATH === undefined) reportNotInstalled('nginx');

export interface Nginx {
  port: number;
  errorLog(): string;
}

/**
 * Runs nginx until the test ends, with the `server` block that the function returns for an address on loopback.
 * `ringfold.crt` and `ringfold.key` hold a certificate for 127.0.0.1.
 */
export async function startNginx(serverAt: (address: string) => string, wantedPort?: number): Promise<Nginx> {
  const port = wantedPort ?? (await freePorts(1))[0]!;
  const directory = mkdtempSync(join(tmpdir(), 'ringfold-nginx-'));
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  writeFileSync(join(directory, 'ringfold.crt'), CERTIFICATES.node.certificate);
  writeFileSync(join(directory, 'ringfold.key'), CERTIFICATES.node.privateKey);
  writeFileSync(
    join(directory, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; events {}
    http { access_log off; ${paths.join(' ')} ${serverAt(`127.0.0.1:${port}`)} }`,
  );
  const nginx = spawn(NGINX_PATH!, ['-p', directory, '-c', 'nginx.conf', '-e', 'error.log'], {
    stdio: 'ignore',
  });
  const exited = once(nginx, 'exit');
  onTestFinished(async () => {
    nginx.kill('SIGKILL');
    await exited;
    rmSync(directory, { recursive: true });
  });
  await waitUntil(
    () => askHttp(`http://127.0.0.1:${port}`, 'GET /').then(Boolean, () => false),
    'nginx answers',
  );
  return { port, errorLog: () => readFileSync(join(directory, 'error.log'), 'utf8') };
}

/** Runs the guide's configuration. Only the addresses differ. */
export function startAsInGuide(node: RunningNode, wantedPort?: number): Promise<Nginx> {
  const { text } = codeBlocks('docs/guides/behind-a-proxy.md').find(({ language }) => language === 'nginx')!;
  const serverAt = (address: string) =>
    text
      .replace('listen 443', `listen ${address}`)
      .replace('http://127.0.0.1:7405', node.httpUrl!)
      .replace('127.0.0.1:7400', node.address);
  return startNginx(serverAt, wantedPort);
}
