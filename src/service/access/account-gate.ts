/**
 * Access control. The accounts are part of the cluster's record, so each node identifies callers without asking
 * another. Without accounts, a node admits only its own machine. A node that does not know the record yet refuses calls
 * that need a right. The gate never goes back to an older record. It says who a caller is, and the table of calls says
 * which right a call needs.
 *
 * The node that takes a request checks its right and masks its answer, in one dispatcher for all ports. It turns
 * credentials into a principal once for each call or stream, so a cached lookup stays fast. Owners trust forwarded
 * calls, and partitions and caches know nothing of accounts.
 *
 * A node that is cut off still serves `eventual` reads to an account that was revoked meanwhile. Refusing them would
 * need a lease, and these reads exist to outlast such an outage.
 */

import { type Account, isExpired } from '../../core/access/account.js';
import { ANONYMOUS, type Credentials, type Gate } from '../../core/access/authentication-gate.js';
import { Caller } from '../../core/access/caller.js';
import { parsePrincipal, principalOf } from '../../core/access/principal.js';
import type { SessionRecord } from '../../core/access/session-record.js';
import { findEntry } from '../../core/access/sign-in-lists.js';
import type { ClusterRecord, FinishedRestore } from '../../core/cluster/cluster-record.js';
import { RingfoldError } from '../../core/errors.js';
import { hexText, utf8Bytes } from '../../lib/binary/bytes.js';
import { nodeIsJoining } from '../../ports/call-checks.js';
import { type Clock, sleep } from '../../ports/clock.js';
import type { Digest } from '../../ports/digest.js';
import type { NodeHealth } from '../../ports/node-health.js';
import { sessionEnded, verifySession } from './signed-session.js';

export interface AccountGateOptions {
  ownNodeId: string;
  clock: Clock;
  digest: Digest;
  health?: Pick<NodeHealth, 'hasOutdatedAccounts'>;
  /** Other machines are admitted without accounts too: by `--insecure`, or because every port verifies certificates. */
  admitsOtherMachines?: boolean | undefined;
  /** The control port's address, if a command on this machine must name it. */
  controlAddress?: string | undefined;
}

/** The caller that credentials stand for, and until when. */
interface Pass {
  /** Undefined: access control is off. */
  readonly caller: Caller | undefined;
  /** Default: the name of the account. */
  readonly principal?: string;
  /** 0: never. */
  readonly expiresAtMs: number;
}

interface TokenPass extends Pass {
  readonly hash: string;
}

interface WatchedStream {
  readonly credentials: Credentials;
  readonly end: (reason: RingfoldError) => void;
  /** Undefined if the credentials became invalid between `admit` and `watch`. */
  pass: Pass | undefined;
}

const POLL_MS = 5;
const POLLS_MAX = 1000;
const FREE_PASS: Pass = { caller: undefined, expiresAtMs: 0 };

/** Identifies callers by the accounts in the cluster's record. */
export class AccountGate implements Gate {
  private readonly options: AccountGateOptions;
  /** The latest cluster record. The gate keeps it, because the node has none while its replica is being replaced. */
  private record: ClusterRecord | undefined;
  private readonly callers = new Map<string, Caller>();
  private readonly byTokenHash = new Map<string, TokenPass>();
  private readonly byCommonName = new Map<string, Pass>();
  /** The accounts before access control was last turned off. Calls that were under way then keep their limits. */
  #formerCallers: ReadonlyMap<string, Caller> | undefined;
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

  get sessionRecord(): SessionRecord | undefined {
    return this.record?.sessions;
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

  /**
   * Adopts a cluster record, unless it is older than the current one or predates this node's joining. A replica that
   * catches up passes through such records, and they must not grant access.
   */
  learn(record: ClusterRecord): void {
    const isBeforeJoining = !record.members.some(({ nodeId }) => nodeId === this.options.ownNodeId);
    if (isBeforeJoining || record.index < (this.record?.index ?? 0)) return;
    const isChanged = record.accounts !== this.record?.accounts || record.sessions !== this.record.sessions;
    this.record = record;
    if (!isChanged) return;
    if (record.accounts.length === 0 && this.callers.size > 0) this.#formerCallers = new Map(this.callers);
    for (const map of [this.callers, this.byTokenHash, this.byCommonName]) map.clear();
    for (const { name, rights, tokens, commonName } of record.accounts) {
      const caller = new Caller(name, rights);
      this.callers.set(name, caller);
      for (const { hash, expiresAtMs } of tokens) this.byTokenHash.set(hash, { caller, expiresAtMs, hash });
      if (commonName !== '') this.byCommonName.set(commonName, { caller, expiresAtMs: 0 });
    }
    for (const stream of [...this.streams]) this.checkAgain(stream);
  }

  /** Waits until a change that the cluster has agreed on is in force here. @throws UNAVAILABLE */
  async reach(recordIndex: number): Promise<void> {
    for (let polls = 0; polls < POLLS_MAX; polls++) {
      if ((this.recordIndex ?? 0) >= recordIndex) return;
      await sleep(this.options.clock, POLL_MS);
    }
    throw new RingfoldError('UNAVAILABLE', 'the change is agreed on, but this node has not heard of it yet');
  }

  checkCurrent(): void {
    if (this.options.health?.hasOutdatedAccounts) throw accountsOutdated();
  }

  /** Ends the streams whose tokens or sessions have expired, or all of them if the accounts are outdated. */
  tick(): void {
    if (this.options.health?.hasOutdatedAccounts)
      for (const stream of [...this.streams]) {
        this.streams.delete(stream);
        stream.end(accountsOutdated());
      }
    const nowMs = this.options.clock.nowMs();
    for (const stream of this.streams)
      if (stream.pass === undefined || isExpired(stream.pass, nowMs)) this.checkAgain(stream);
  }

  admit(credentials: Credentials): string {
    const pass = this.passOf(credentials);
    if (pass instanceof RingfoldError) throw pass;
    return pass.principal ?? pass.caller?.name ?? ANONYMOUS;
  }

  /** @throws UNAUTHENTICATED, also while access control is off */
  hashOfValidToken(authorization: string): string {
    const pass = this.passOfToken(authorization);
    if (pass instanceof RingfoldError) throw pass;
    return pass.hash;
  }

  watch(credentials: Credentials, end: (reason: RingfoldError) => void): () => void {
    const pass = this.passOf(credentials);
    const stream = { credentials, end, pass: pass instanceof RingfoldError ? undefined : pass };
    this.streams.add(stream);
    return () => void this.streams.delete(stream);
  }

  callerOf(principal: string): Caller | undefined {
    if (this.record === undefined) throw nodeIsJoining();
    if (this.callers.size === 0) return this.#formerCallers?.get(parsePrincipal(principal).account);
    const caller = this.callers.get(principal) ?? this.callers.get(parsePrincipal(principal).account);
    if (caller !== undefined) return caller;
    // The call was admitted before there were accounts, so its credentials were not read. A retry will read them.
    if (principal === ANONYMOUS)
      throw new RingfoldError('UNAVAILABLE', 'access control was turned on during this call; try again');
    throw unauthenticated(`account '${parsePrincipal(principal).account}' was revoked`);
  }

  private passOf(credentials: Credentials): Pass | RingfoldError {
    if (this.callers.size === 0) return this.#passWithoutAccounts(credentials);
    const { authorization, session } = credentials;
    if (authorization !== undefined) return this.passOfToken(authorization);
    const { commonName } = credentials;
    if (session !== undefined) {
      const pass = this.passOfSession(session);
      // A cookie that is left over must not lock out a browser that has a certificate.
      return pass instanceof RingfoldError ? (this.byCommonName.get(commonName ?? '') ?? pass) : pass;
    }
    if (commonName === undefined) return unauthenticated('this cluster has accounts, and no token was sent');
    const unknown = `no token was sent, and no account has the certificate of ${JSON.stringify(commonName)}`;
    return this.byCommonName.get(commonName) ?? unauthenticated(unknown);
  }

  #passWithoutAccounts(credentials: Credentials): Pass | RingfoldError {
    if (this.options.admitsOtherMachines || credentials.isLocal) return FREE_PASS;
    // The cluster may have accounts that a joining node does not know yet, so its refusal must not be final.
    return this.isJoining ? nodeIsJoining() : noAccounts(this.closedNotice!);
  }

  /** Says why the node refuses other machines, and how to change that. Undefined if it does not. */
  get closedNotice(): string | undefined {
    const { admitsOtherMachines, controlAddress } = this.options;
    if (admitsOtherMachines || this.callers.size > 0) return undefined;
    const control = controlAddress === undefined ? '' : ` --control ${controlAddress}`;
    return (
      'the cluster has no accounts, so this node serves only its own machine. ' +
      `Create the first account there: \`ringfold access grant ops --operate${control}\``
    );
  }

  private passOfSession(text: string): Pass | RingfoldError {
    const nowMs = this.options.clock.nowMs();
    const session = verifySession(text, this.sessionRecord, nowMs);
    if (session instanceof RingfoldError) return session;
    const { expiresAtMs } = session;
    if ('tokenHash' in session) {
      const token = this.byTokenHash.get(session.tokenHash);
      if (token === undefined || isExpired(token, nowMs))
        return sessionEnded('its token has expired or was revoked');
      return { caller: token.caller, expiresAtMs: Math.min(token.expiresAtMs || expiresAtMs, expiresAtMs) };
    }
    const { account, email, entry } = session;
    const listed = findEntry(this.accounts.find(({ name }) => name === account)?.people, entry);
    if (listed?.grantedAtMs !== entry.grantedAtMs)
      return sessionEnded(`your access as '${account}' was revoked`);
    return { caller: this.callers.get(account), principal: principalOf(account, email), expiresAtMs };
  }

  private passOfToken(authorization: string): TokenPass | RingfoldError {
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

/** Clients and the console recognise this refusal by its detail. */
function noAccounts(message: string): RingfoldError {
  return new RingfoldError('UNAUTHENTICATED', message, { details: { hasNoAccounts: true } });
}

function accountsOutdated(): RingfoldError {
  return new RingfoldError(
    'UNAVAILABLE',
    'try another node, because this one cannot follow changes to the accounts. `ringfold status` names the cause',
  );
}

function unauthenticated(message: string): RingfoldError {
  return new RingfoldError('UNAUTHENTICATED', message);
}
