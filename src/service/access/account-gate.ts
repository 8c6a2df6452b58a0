import { type Account, isExpired } from '../../core/access/account.js';
import { Caller } from '../../core/access/caller.js';
import { ANONYMOUS, type Credentials, type Gate } from '../../core/access/gate.js';
import type { ClusterRecord, FinishedRestore } from '../../core/cluster/record.js';
import { RingfoldError } from '../../core/errors.js';
import { hexText, utf8Bytes } from '../../lib/bytes.js';
import type { Clock } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';

export interface AccountGateOptions {
  ownNodeId: string;
  clock: Clock;
  digest: Digest;
}

/** The caller that credentials stand for, and until when. */
interface Pass {
  /** Undefined: access control is off. */
  readonly caller: Caller | undefined;
  /** 0: never. */
  readonly expiresAtMs: number;
}

interface WatchedStream {
  readonly credentials: Credentials;
  readonly end: (reason: RingfoldError) => void;
  /** Undefined: it expired between `admit` and `watch`. */
  pass: Pass | undefined;
}

const FREE_PASS: Pass = { caller: undefined, expiresAtMs: 0 };

/** Identifies callers by the accounts in the cluster's record. */
export class AccountGate implements Gate {
  private readonly options: AccountGateOptions;
  /** Kept here, since the node has no record while its copy is replaced. */
  private record: ClusterRecord | undefined;
  private readonly callers = new Map<string, Caller>();
  private readonly byTokenHash = new Map<string, Pass>();
  private readonly byCommonName = new Map<string, Pass>();
  private readonly streams = new Set<WatchedStream>();

  constructor(options: AccountGateOptions) {
    this.options = options;
  }

  /** The index of the record in force. Undefined: the node is joining, and `callerOf` refuses everybody. */
  get recordIndex(): number | undefined {
    return this.record?.index;
  }

  get isJoining(): boolean {
    return this.record === undefined;
  }

  get accounts(): readonly Account[] {
    return this.record?.accounts ?? [];
  }

  /** The restore that has filled the cluster. Its accounts are in force on this node. */
  get restore(): FinishedRestore | undefined {
    return this.record?.restore;
  }

  /**
   * Checks a call that another node has forwarded. That node may not have the accounts of a restore yet, and must not
   * reach the restored data until it has.
   * @throws UNAVAILABLE
   */
  checkPassedOn(principal: string): void {
    if (principal === ANONYMOUS && this.callers.size > 0 && this.restore?.hasTakenAccounts === true)
      throw new RingfoldError(
        'UNAVAILABLE',
        "this node has not yet learned of the cluster's accounts; try again",
      );
  }

  /** A copy of the record that catches up passes through old states. Those must not open the gate. */
  learn(record: ClusterRecord): void {
    const isBeforeJoining = !record.members.some(({ nodeId }) => nodeId === this.options.ownNodeId);
    if (isBeforeJoining || record.index < (this.record?.index ?? 0)) return;
    const isChanged = record.accounts !== this.record?.accounts;
    this.record = record;
    if (!isChanged) return;
    for (const map of [this.callers, this.byTokenHash, this.byCommonName]) map.clear();
    for (const { name, rights, tokens, commonName } of record.accounts) {
      const caller = new Caller(name, rights);
      this.callers.set(name, caller);
      for (const { hash, expiresAtMs } of tokens) this.byTokenHash.set(hash, { caller, expiresAtMs });
      if (commonName !== '') this.byCommonName.set(commonName, { caller, expiresAtMs: 0 });
    }
    for (const stream of [...this.streams]) this.checkAgain(stream);
  }

  /** Ends the streams whose tokens have expired. */
  tick(): void {
    const nowMs = this.options.clock.nowMs();
    for (const stream of this.streams)
      if (stream.pass === undefined || isExpired(stream.pass, nowMs)) this.checkAgain(stream);
  }

  admit(credentials: Credentials): string {
    const pass = this.passOf(credentials);
    if (pass instanceof RingfoldError) throw pass;
    return pass.caller?.name ?? ANONYMOUS;
  }

  watch(credentials: Credentials, end: (reason: RingfoldError) => void): () => void {
    const pass = this.passOf(credentials);
    const stream = { credentials, end, pass: pass instanceof RingfoldError ? undefined : pass };
    this.streams.add(stream);
    return () => void this.streams.delete(stream);
  }

  callerOf(principal: string): Caller | undefined {
    if (this.record === undefined)
      throw new RingfoldError('UNAVAILABLE', 'the node does not belong to a cluster yet; it is joining');
    if (this.callers.size === 0) return undefined;
    const caller = this.callers.get(principal);
    if (caller !== undefined) return caller;
    // The call was admitted before there were accounts, so its credentials were not read. A retry will read them.
    if (principal === ANONYMOUS)
      throw new RingfoldError('UNAVAILABLE', 'access control was turned on during this call; try again');
    throw unauthenticated(`account '${principal}' was revoked`);
  }

  private passOf(credentials: Credentials): Pass | RingfoldError {
    if (this.callers.size === 0) return FREE_PASS;
    const { authorization } = credentials;
    if (authorization !== undefined) return this.passOfToken(authorization);
    const { commonName } = credentials;
    if (commonName === undefined) return unauthenticated('this cluster has accounts, and no token was sent');
    const unknown = `no token was sent, and no account has the certificate of ${JSON.stringify(commonName)}`;
    return this.byCommonName.get(commonName) ?? unauthenticated(unknown);
  }

  private passOfToken(authorization: string): Pass | RingfoldError {
    const { clock, digest } = this.options;
    const token = /^Bearer +(\S+)$/i.exec(authorization)?.[1];
    if (token === undefined) return unauthenticated('the authorization header must be `Bearer TOKEN`');
    const pass = this.byTokenHash.get(hexText(digest(utf8Bytes(token))));
    if (pass === undefined)
      return unauthenticated('the token is wrong, was revoked, or belongs to another cluster');
    if (!isExpired(pass, clock.nowMs())) return pass;
    const when = new Date(pass.expiresAtMs).toISOString();
    return unauthenticated(
      `the token expired at ${when}; \`ringfold access rotate ${pass.caller?.name}\` makes a new one`,
    );
  }

  private checkAgain(stream: WatchedStream): void {
    const pass = this.passOf(stream.credentials);
    const isRefused = pass instanceof RingfoldError;
    if (!isRefused && JSON.stringify(pass.caller) === JSON.stringify(stream.pass?.caller)) {
      stream.pass = pass;
      return;
    }
    this.streams.delete(stream);
    stream.end(
      isRefused ? pass : new RingfoldError('UNAVAILABLE', "the caller's rights have changed; ask again"),
    );
  }
}

function unauthenticated(message: string): RingfoldError {
  return new RingfoldError('UNAUTHENTICATED', message);
}
