import { TOKEN_PREFIX } from './token-text.js';

const RANDOM_BYTES = 32;
const RANDOM_PART = /^[\w-]{43}$/;

/** A server's key begins like a token, so that messages hide it and secret scanners find it. */
export function writeKeyPrefix(isBrowser: boolean): string {
  return isBrowser ? 'browser_' : `${TOKEN_PREFIX}server_`;
}

/** @param randomBytes a cryptographic source, such as that of `node:crypto` */
export function newWriteKey(
  isBrowser: boolean,
  randomBytes: (size: number) => { toString(encoding: 'base64url'): string },
): string {
  return writeKeyPrefix(isBrowser) + randomBytes(RANDOM_BYTES).toString('base64url');
}

export function isWriteKey(text: string, isBrowser: boolean): boolean {
  const prefix = writeKeyPrefix(isBrowser);
  return text.startsWith(prefix) && RANDOM_PART.test(text.slice(prefix.length));
}
