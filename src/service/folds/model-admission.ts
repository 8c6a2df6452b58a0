/**
 * Keeps a node from serving until the cluster record has its model (`core/cluster/recorded-model.ts`).
 *
 * A node whose own copy of the record already has its model serves at once, so an ordinary restart needs no other node.
 * Any other node asks the leader of the cluster group, because its copy may be outdated. Meanwhile it votes, so that a
 * refusal costs no majority, but it takes no calls and runs no jobs.
 */

import type { ClusterRecord } from '../../core/cluster/cluster-record.js';
import { refusalOf } from '../../core/cluster/model-refusal.js';
import {
  isSameModel,
  leftMembers,
  type ModelDeclaration,
  NO_MODEL,
  withAgreedGuards,
  withDeclaration,
} from '../../core/cluster/recorded-model.js';
import { RingfoldError } from '../../core/errors.js';
import { FEATURE_LEVELS } from '../../core/feature-levels.js';
import { NOT_DONE } from '../../core/write-outcome.js';
import { sleep } from '../../ports/clock.js';
import type { CallGate, Engine } from '../../ports/engine.js';
import type { Logger } from '../../ports/logger.js';

export interface ModelAdmissionOptions {
  engine: Pick<Engine, 'nodeId' | 'catalog' | 'clock' | 'health'>;
  declaration: ModelDeclaration;
  logger: Logger;
  stopping: AbortSignal;
  /** Deletes the stored results of changed definitions, and returns their ids. Only `--watch` has it. */
  replaceChanged?: ((record: ClusterRecord) => Promise<string[]>) | undefined;
  /** The node must stop. */
  onRefused(error: RingfoldError): void;
}

/** Calls wait this long for the verdict. Then they fail, and the node hands its partitions to others. */
const PATIENCE_MS = 3000;
const RETRY_MS = 100;
/** A member that has left during a rollout holds the new guards back for this long, because it may be restarting. */
export const RESTART_MS_MAX = 5 * 60_000;
const UNCONFIRMED =
  'the cluster has not confirmed its model yet. That needs a majority of the nodes, so start them';

export class ModelAdmission implements CallGate {
  /** A node without a record has nothing to serve, and its calls fail for that reason. */
  isOpen = true;
  readonly #options: ModelAdmissionOptions;
  readonly #onAdmitted: (() => void)[] = [];
  #isServing = false;
  #hasBegun = false;
  #isDeclaring = false;
  #refusal: RingfoldError | undefined;
  /** The listed members that have left, and whether that is too long ago. */
  #left = new Map<string, boolean>();
  /** Resolves when the gate opens, or waiting for that is no use. */
  #waiting = Promise.withResolvers<void>();

  constructor(options: ModelAdmissionOptions) {
    this.#options = options;
    options.engine.catalog.follow((record) => this.#review(record));
    options.stopping.addEventListener('abort', () => this.#waiting.resolve());
  }

  /** Call it when the engine has started. */
  start(): void {
    const { declaration, logger } = this.#options;
    if (declaration.accepted.length > 0)
      logger.warn({}, 'leave out --accept-change at the next start, or it will accept later changes too');
    this.#begin();
  }

  whenAdmitted(run: () => void): void {
    if (this.#isServing) run();
    else this.#onAdmitted.push(run);
  }

  /** Resolves when the node is admitted or refused, or has waited in vain for a while. */
  async verdict(): Promise<void> {
    this.#begin();
    if (!this.isOpen) await this.#waiting.promise;
  }

  async pass(): Promise<void> {
    await this.verdict();
    this.check();
  }

  /** @throws UNAVAILABLE unless the node may serve */
  check(): void {
    if (this.isOpen) return;
    throw new RingfoldError(
      'UNAVAILABLE',
      `this node does not serve: ${this.#refusal?.message ?? UNCONFIRMED}`,
      { details: NOT_DONE },
    );
  }

  /** The node declares nothing before it has started or has a caller, so that a failed start leaves no guard behind. */
  #begin(): void {
    const { record } = this.#options.engine.catalog;
    if (this.#hasBegun) return;
    this.#hasBegun = true;
    if (record !== undefined) this.#review(record);
  }

  get #declaration(): ModelDeclaration {
    const { declaration } = this.#options;
    if (!this.#isServing) return declaration;
    const forgotten = [...this.#left.keys()].filter((nodeId) => this.#left.get(nodeId));
    return { ...declaration, accepted: [], isServing: true, forgotten };
  }

  /** Whether the record has this node's model, and whether a declaration would change anything else. */
  #judge({ featureLevel, model = NO_MODEL, members }: ClusterRecord) {
    if (featureLevel < FEATURE_LEVELS.recordedModel) return { mayServe: true, isRecorded: true };
    if (refusalOf(model, this.#declaration) !== undefined) return { mayServe: false, isRecorded: false };
    const declared = withDeclaration(model, this.#options.engine.nodeId, this.#declaration);
    return {
      mayServe: this.#isServing || isSameModel(model, declared),
      isRecorded: isSameModel(model, declared) && isSameModel(model, withAgreedGuards(declared, members)),
    };
  }

  #review(record: ClusterRecord): void {
    if (this.#refusal !== undefined) return;
    this.#timeLeftMembers(record);
    const { mayServe, isRecorded } = this.#judge(record);
    if (this.isOpen && !mayServe) this.#waiting = Promise.withResolvers();
    this.isOpen = mayServe;
    if (mayServe) {
      this.#isServing = true;
      this.#options.engine.health.set('model_unconfirmed', undefined);
      this.#waiting.resolve();
      for (const run of this.#onAdmitted.splice(0)) run();
    }
    if (!isRecorded && this.#hasBegun && !this.#isDeclaring) void this.#declare();
  }

  #timeLeftMembers({ model = NO_MODEL, members }: ClusterRecord): void {
    const { engine, stopping } = this.#options;
    const known = this.#left;
    this.#left = new Map(
      leftMembers(model, members).map(({ nodeId }) => [nodeId, known.get(nodeId) ?? false]),
    );
    for (const nodeId of this.#left.keys().filter((one) => !known.has(one)))
      void sleep(engine.clock, RESTART_MS_MAX, stopping).then(() => {
        if (stopping.aborted || !this.#left.has(nodeId)) return;
        this.#left.set(nodeId, true);
        this.#review(engine.catalog.record!);
      });
  }

  async #declare(): Promise<void> {
    const { engine, stopping, onRefused } = this.#options;
    const { catalog, clock } = engine;
    const giveUpAtMs = clock.monotonicMs() + PATIENCE_MS;
    let failure = '';
    this.#isDeclaring = true;
    while (!stopping.aborted && catalog.record !== undefined && !this.#judge(catalog.record).isRecorded) {
      try {
        await this.#propose(catalog.record);
      } catch (thrown) {
        const error = RingfoldError.from(thrown);
        if (error.code === 'INVALID_MODEL') {
          this.#refusal = error;
          this.isOpen = false;
          this.#waiting.resolve();
          return onRefused(error);
        }
        failure = error.retryable ? '' : `. The last attempt has failed: ${error.message}`;
      }
      await sleep(clock, RETRY_MS, stopping);
      if (this.isOpen || clock.monotonicMs() < giveUpAtMs) continue;
      engine.health.set('model_unconfirmed', UNCONFIRMED + failure);
      this.#waiting.resolve();
    }
    this.#isDeclaring = false;
  }

  async #propose(record: ClusterRecord): Promise<void> {
    const { engine, replaceChanged } = this.#options;
    const replaced = this.#isServing ? undefined : await replaceChanged?.(record);
    const model = { ...this.#declaration, ...(replaced && { replaced }) };
    await engine.catalog.propose({ kind: 'declare_model', nodeId: engine.nodeId, model });
  }
}
