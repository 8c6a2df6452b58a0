import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext } from 'node:tls';

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g;

/** What one side of a TLS connection presents and trusts. */
export interface TlsPem<Text extends string | Buffer = string | Buffer> {
  /** Its own certificate, followed by any intermediate ones. */
  readonly certificate?: Text | undefined;
  readonly privateKey?: Text | undefined;
  readonly certificateAuthorities?: Text | undefined;
}

export interface Validity {
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Reads all certificates in a PEM text. OpenSSL itself would accept any text as a list of authorities, and then trust
 * nobody.
 *
 * @throws Error when there are none, or one of them cannot be read
 */
export function certificatesIn(pem: string | Uint8Array): X509Certificate[] {
  const texts = Buffer.from(pem).toString('latin1').match(CERTIFICATE) ?? [];
  if (texts.length === 0) throw new Error('there is no certificate in PEM');
  return texts.map((text) => new X509Certificate(text));
}

export function validityOf({ validFrom, validTo }: X509Certificate): Validity {
  return { fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) };
}

/**
 * Checks certificates and keys early. A mistake would otherwise show only at the first connection, where it looks like
 * an unreachable node.
 * @throws Error if a part is unusable, or the key belongs to another certificate
 */
export function checkTlsPem({ certificate, privateKey, certificateAuthorities }: TlsPem): void {
  if (certificate !== undefined && privateKey !== undefined) {
    checked('the certificate and its private key', () => {
      // Check the key separately, because a secure context accepts a key of another algorithm than the certificate's.
      if (!new X509Certificate(certificate).checkPrivateKey(createPrivateKey(privateKey)))
        throw new Error('the key belongs to another certificate');
      createSecureContext({ cert: certificate, key: privateKey });
    });
  }
  if (certificateAuthorities !== undefined)
    checked('the certificate authorities', () => certificatesIn(certificateAuthorities));
}

export function isSameTlsPem(one: TlsPem, other: TlsPem): boolean {
  const parts = ['certificate', 'privateKey', 'certificateAuthorities'] as const;
  return parts.every((part) => one[part]?.toString('latin1') === other[part]?.toString('latin1'));
}

function checked(what: string, read: () => void): void {
  try {
    read();
  } catch (cause) {
    throw new Error(`${what} cannot be used: ${(cause as Error).message}`, { cause });
  }
}
