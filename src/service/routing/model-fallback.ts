import { CALLS } from '../../api/calls.js';
import { decodeSessionToken } from '../../codec/session-token.js';
import type { CustomerReading, ReadCustomer, StreamContent } from '../../core/customer-reading.js';
import type { ExplainRequest, FoldedRequest, GetRequest, GetResult } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { hasAuthorCode } from '../../core/model/built-in-versions.js';
import type { Model } from '../../core/model/model.js';
import { andThen } from '../../lib/async/reply.js';
import { lacksModel, type ModelFailures } from './model-failures.js';
import type { Refolds } from './refolds.js';
import type { FailedCall, Fallback } from './router.js';
import type { StandIns } from './stand-ins.js';

interface FallbackParts {
  readonly model: Model;
  readonly refolds: Refolds;
  readonly standIns: StandIns;
  readonly failures: ModelFailures;
}

/** Finds a model for a call while the models of the nodes differ: the owner's, then this node's, then any other node's. */
export class ModelFallback implements Fallback {
  readonly #parts: FallbackParts;

  constructor(parts: FallbackParts) {
    this.#parts = parts;
  }

  async recover(failed: FailedCall): Promise<unknown> {
    const { call, request, context, failure } = failed;
    try {
      const answer = await this.#atOwnerOrHere(failed);
      if (lacksModel(failure)) this.#record(failed, failure, 'answered');
      return answer;
    } catch (thrown) {
      if (!lacksModel(thrown) || request.needsOwnModel) throw thrown;
      const answer = await this.#askStandIns(failed, thrown);
      this.#record(failed, thrown, answer === undefined ? 'failed' : 'answered');
      if (answer === undefined) throw thrown;
      context.room?.claim(call.answerBytes?.(answer) ?? 0);
      context.requireUnchanged?.();
      return answer;
    }
  }

  checksAnswerTo(request: FoldedRequest): boolean {
    // This node's masks fit only the states of its own model.
    return Boolean(request.needsOwnModel || request.isMasked);
  }

  /**
   * Records a lookup that met an outdated model. A request with `needsOwnModel` is skipped, because it is part of
   * another call, which would then be recorded twice.
   */
  #record({ request }: FailedCall, lack: RingfoldError, result: 'answered' | 'failed'): void {
    if (!request.needsOwnModel) this.#parts.failures.record(lack, result);
  }

  async #atOwnerOrHere(failed: FailedCall): Promise<unknown> {
    const { call, request, failure } = failed;
    const needsOwnModel = this.checksAnswerTo(request);
    if (lacksModel(failure) && needsOwnModel) throw failure;
    if (lacksModel(failure) || call.route === 'any_node') return await failed.askOwner();
    // Compute an explanation on this node, because the owner's answer would not say which model it comes from.
    if (needsOwnModel && call.methodName === CALLS.explain.methodName) return await this.#refold(failed);
    try {
      const answer = await failed.askOwner();
      if (!needsOwnModel || this.#fitsOwnModel(request, answer as GetResult)) return answer;
    } catch (thrown) {
      if (!lacksModel(thrown)) throw thrown;
      const answer = await this.#refold(failed);
      this.#record(failed, thrown, 'answered');
      return answer;
    }
    return await this.#refold(failed);
  }

  #fitsOwnModel({ aggregateType }: FoldedRequest, result: GetResult): boolean {
    if (result.status !== 'found') return true;
    const { stateVersion, codeFingerprint } = this.#parts.model.aggregate(aggregateType);
    if (result.stateVersion !== stateVersion) return false;
    return codeFingerprint === undefined || this.#isOwnCode(decodeSessionToken(result.sessionToken));
  }

  /** Adds this node's code to the readings that it gives to other nodes. */
  namingCode(read: ReadCustomer): ReadCustomer {
    const { codeFingerprint } = this.#parts.refolds;
    if (codeFingerprint === 0) return read;
    return (wanted, context) =>
      andThen(read(wanted, context), (reading) => ({ ...reading, codeFingerprint }));
  }

  /** Leaves out the states that other code has made. The caller then looks them up with its own model. */
  ownStatesOf(read: ReadCustomer): ReadCustomer {
    if (this.#parts.refolds.codeFingerprint === 0) return read;
    const withoutState = (content: StreamContent) =>
      hasAuthorCode({ stateVersion: content.stateVersion ?? 0 }) ? { ...content, state: undefined } : content;
    const checked = (reading: CustomerReading) =>
      this.#isOwnCode(reading)
        ? reading
        : { heads: reading.heads, contents: reading.contents.map(withoutState) };
    return (wanted, context) => andThen(read(wanted, context), checked);
  }

  /** A node that names no code has only built-in folds, or is of the previous release. Its state versions decide. */
  #isOwnCode({ codeFingerprint }: { readonly codeFingerprint?: number }): boolean {
    return !codeFingerprint || codeFingerprint === this.#parts.refolds.codeFingerprint;
  }

  async #refold({ call, request, context }: FailedCall): Promise<unknown> {
    const { refolds } = this.#parts;
    if (call.methodName === CALLS.explain.methodName)
      return await refolds.explain(request as ExplainRequest, context);
    const result = await refolds.get(request as GetRequest, context);
    if (result.status === 'found') context.room?.claim(result.state.length);
    return result;
  }

  async #askStandIns({ call, request, context }: FailedCall, lack: RingfoldError) {
    try {
      return await this.#parts.standIns.ask(call, request, context);
    } catch (thrown) {
      // An unknown aggregate is usually a typo, which a retry would not mend.
      if (lack.code === 'UNKNOWN_AGGREGATE' && RingfoldError.from(thrown).retryable) return undefined;
      throw thrown;
    }
  }
}
