/** Symmetric signatures of Standard Webhooks: https://www.standardwebhooks.com. */
import { createHmac } from 'node:crypto';
import { RingfoldError } from '../../core/errors.js';

const KEY_BYTES_MIN = 24;
const KEY_BYTES_MAX = 64;

/** @param text one secret, or several with spaces or commas between them during a rotation */
export function parseSigningKeys(text = ''): Buffer[] {
  return text
    .trim()
    .split(/[\s,]+/)
    .map((secret) => {
      const key = Buffer.from(/^whsec_([A-Za-z0-9+/]+={0,2})$/.exec(secret)?.[1] ?? '', 'base64');
      if (key.length >= KEY_BYTES_MIN && key.length <= KEY_BYTES_MAX) return key;
      const problem =
        text === ''
          ? 'is not set'
          : `must be whsec_ and ${KEY_BYTES_MIN} to ${KEY_BYTES_MAX} bytes in base64`;
      throw new RingfoldError(
        'INVALID_ARGUMENT',
        `RINGFOLD_WEBHOOK_SECRET ${problem}. Make a secret with \`echo whsec_$(openssl rand -base64 32)\`, and give it to the receiver too`,
      );
    });
}

export function signatureHeaders(keys: readonly Buffer[], id: string, body: string, nowMs: number) {
  const timestamp = String(Math.floor(nowMs / 1000));
  const sign = (key: Buffer) =>
    createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64');
  return {
    'webhook-id': id,
    'webhook-timestamp': timestamp,
    'webhook-signature': keys.map((key) => `v1,${sign(key)}`).join(' '),
  };
}
