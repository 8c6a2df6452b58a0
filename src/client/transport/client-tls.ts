import { type ChannelCredentials, credentials } from '@grpc/grpc-js';
import { boundConnecting } from '../../lib/network/grpc-connect-timeout.js';
import { checkTlsPem, type TlsPem } from '../../lib/network/pem.js';
import { checkOptionNames, invalid, reasonOf, shown } from '../check-arguments.js';
import type { TlsOptions } from '../types.js';

const PARTS = ['certificateAuthorities', 'certificate', 'privateKey'];

/** Without `tls` there is no encryption. @throws INVALID_ARGUMENT */
export function channelCredentials(tls: TlsOptions | undefined): ChannelCredentials {
  if (tls === undefined) return boundConnecting(credentials.createInsecure());
  checkOptionNames(tls, [...PARTS, 'reload']);
  const { reload, ...given } = tls;
  if (reload === undefined) return boundConnecting(credentialsOf(given));
  if (typeof reload !== 'function') throw invalid(`tls.reload must be a function; this is ${shown(reload)}`);
  const load = () => {
    const loaded = reload();
    if (loaded instanceof Promise) throw invalid('tls.reload must return the certificates, not a promise');
    checkOptionNames(loaded, PARTS);
    return credentialsOf({ ...given, ...loaded });
  };
  let latest = load();
  let lastFailure: string | undefined;
  return boundConnecting(latest, () => {
    try {
      latest = load();
      lastFailure = undefined;
    } catch (thrown) {
      const failure = `the client keeps its earlier certificates: ${reasonOf(thrown)}`;
      if (failure !== lastFailure) process.emitWarning(failure, { code: 'RINGFOLD_TLS_NOT_RELOADED' });
      lastFailure = failure;
    }
    return latest;
  });
}

function credentialsOf(tls: TlsOptions): ChannelCredentials {
  const pem: TlsPem<Buffer> = {
    certificateAuthorities: pemOf(tls.certificateAuthorities, 'tls.certificateAuthorities'),
    certificate: pemOf(tls.certificate, 'tls.certificate'),
    privateKey: pemOf(tls.privateKey, 'tls.privateKey'),
  };
  if ((pem.certificate === undefined) !== (pem.privateKey === undefined)) {
    throw invalid('tls.certificate and tls.privateKey go together: give both or neither');
  }
  try {
    checkTlsPem(pem);
  } catch (thrown) {
    throw invalid(`tls: ${reasonOf(thrown)}`, thrown);
  }
  return credentials.createSsl(pem.certificateAuthorities, pem.privateKey, pem.certificate);
}

function pemOf(pem: string | Uint8Array | undefined, what: string): Buffer | undefined {
  if (pem === undefined) return undefined;
  const isPem = typeof pem === 'string' || pem instanceof Uint8Array;
  const bytes = isPem ? Buffer.from(pem) : undefined;
  if (bytes?.includes('-----BEGIN ')) return bytes;
  throw invalid(
    `${what} must be PEM, as text or bytes; this is ${isPem ? 'something else' : shown(pem)} (a file has to be read first)`,
  );
}
