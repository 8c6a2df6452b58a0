import { changedSessions } from '../../core/access/session-record.js';
import { accountListing, type VerifiedUser } from '../../core/access/sign-in-lists.js';
import { RingfoldError } from '../../core/errors.js';
import { hexText } from '../../lib/binary/bytes.js';
import type { Clock } from '../../ports/clock.js';
import type { Catalog } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';
import type { Random } from '../../ports/random.js';
import type { AccountGate } from './account-gate.js';
import { type SessionBasis, signSession, verifySession } from './signed-session.js';

export interface NodeSessionsOptions {
  gate: AccountGate;
  catalog: Catalog;
  clock: Clock;
  random: Random;
  logger: Logger;
}

/**
 * Starts and ends the console's sessions. The gate of every node admits them.
 *
 * Admitting a call must stay synchronous, and must not depend on a provider. So the provider is asked only at the
 * sign-in, and a session is a signed cookie. The cookie names its basis: a token's hash, or an account's entry and the
 * time of its grant. The gate looks the basis up for each call, so a revocation needs no list of sessions, and nobody
 * can list them.
 *
 * - There are no user records, and no second system of rights. A person who matches two accounts is refused, because a
 *   union of rights could lift a mask unnoticed.
 * - The principal is `ADDRESS as ACCOUNT`, so the formats of events and of calls between nodes need no further field.
 * - The browser keeps the state of a sign-in, so any node can finish it. The provider returns to the console's page,
 *   which posts the answer. A node therefore never redirects.
 * - Only the first sign-in writes to the catalog, to create the key. Later ones work without a majority.
 */
export class NodeSessions {
  readonly #options: NodeSessionsOptions;

  constructor(options: NodeSessionsOptions) {
    this.#options = options;
  }

  get clusterId(): string {
    return this.#options.catalog.clusterId;
  }

  /** Whether the groups of a user can matter. */
  get needsGroups(): boolean {
    return this.#options.gate.accounts.some(({ people }) => people?.some(({ kind }) => kind === 'group'));
  }

  /** Creates the signing key if the cluster has none. @throws UNAVAILABLE */
  async prepare(): Promise<void> {
    const { gate, catalog, random } = this.#options;
    if (gate.sessionRecord !== undefined) return;
    const key = hexText(random.uuid()) + hexText(random.uuid());
    await gate.reach(await catalog.propose({ kind: 'set_session_key', key }));
  }

  /** @param authorization `Bearer TOKEN` @throws UNAUTHENTICATED, and as `prepare` */
  async startWithToken(authorization: string): Promise<string> {
    return await this.#start({ tokenHash: this.#options.gate.hashOfValidToken(authorization) });
  }

  /** @throws PERMISSION_DENIED unless exactly one account lists the user, and as `prepare` */
  async startAs(user: VerifiedUser): Promise<string> {
    const { gate, logger } = this.#options;
    const basis = accountListing(gate.accounts, user);
    const session = await this.#start(basis);
    const { account, email } = basis;
    logger.info({ account, user: email }, `${email} has signed in as ${account}`);
    return session;
  }

  /** Signs out. Every copy of the session's cookie becomes invalid too. @throws RESOURCE_EXHAUSTED, UNAVAILABLE */
  async end(text: string): Promise<void> {
    const { gate, catalog, clock } = this.#options;
    const atMs = Math.floor(clock.nowMs());
    const session = verifySession(text, gate.sessionRecord, atMs);
    if (session instanceof RingfoldError) {
      if (session.retryable) throw session;
      return;
    }
    const command = { kind: 'sign_out', id: session.id, expiresAtMs: session.expiresAtMs, atMs } as const;
    // Any account can sign out, so a command that would be refused stays out of the cluster's log.
    const outcome = changedSessions(gate.sessionRecord, command);
    if (outcome instanceof RingfoldError) throw outcome;
    await gate.reach(await catalog.propose(command));
  }

  async #start(basis: SessionBasis): Promise<string> {
    const { gate, clock, random } = this.#options;
    await this.prepare();
    const key = gate.sessionRecord?.key;
    if (key === undefined) throw new RingfoldError('UNAVAILABLE', 'a restore has just ended; sign in again');
    return signSession(basis, hexText(random.uuid()), key, Math.floor(clock.nowMs()));
  }
}
