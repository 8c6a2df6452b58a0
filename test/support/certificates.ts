import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { NodePem, TlsSource } from '../../src/lib/network/tls-watcher.js';

/** Made by certificates/make.sh. */
export const CERTIFICATES = {
  authority: pem('authority'),
  otherAuthority: pem('other-authority'),
  /** Of localhost and 127.0.0.1. */
  node: { certificate: pem('node'), privateKey: pem('node-key') },
  client: { certificate: pem('client'), privateKey: pem('client-key') },
  /** Signed by the other authority. */
  stranger: { certificate: pem('stranger'), privateKey: pem('stranger-key') },
};

/** Certificates that are never renewed. */
export function fixedTls(current: NodePem): TlsSource {
  return { current, follow: (listener) => listener(current) };
}

function pem(name: string): Buffer {
  return readFileSync(join(import.meta.dirname, 'certificates', `${name}.pem`));
}
