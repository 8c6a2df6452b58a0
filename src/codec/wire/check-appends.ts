import type { AppendCheck, CheckAppendsRequest, CheckAppendsResult } from '../../core/append-checks.js';
import { RingfoldError } from '../../core/errors.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';
import { appendRequestFromWire, appendRequestToWire, appendResultFromWire } from './append.js';
import { resultFromWire, resultToWire } from './batch.js';
import { checkItemCount } from './checks.js';
import { errorFromWire, errorToWire } from './error-detail.js';

export const checkAppendsCodec = {
  request: coding(
    ringfold.v1.CheckAppendsRequest,
    ({ appends }: CheckAppendsRequest) => ({ appends: appends.map(appendRequestToWire) }),
    requestFromWire,
  ),
  response: coding(
    ringfold.v1.CheckAppendsResponse,
    (result: CheckAppendsResult) => ({
      ...result,
      checks: result.checks.map(checkToWire),
      ruleReads: result.ruleReads as string[] | undefined,
    }),
    ({ lastRevision, hasEvents, checks, ruleReads }) => ({
      lastRevision: lastRevision ?? undefined,
      hasEvents,
      checks: checks.map(checkFromWire),
      ...(ruleReads.length > 0 && { ruleReads }),
    }),
  ),
};

function requestFromWire(message: ringfold.v1.CheckAppendsRequest): CheckAppendsRequest {
  checkItemCount(message.appends.length, 'appends');
  const appends = message.appends.map(appendRequestFromWire);
  if (appends.length === 0) throw new RingfoldError('INVALID_ARGUMENT', 'a check needs at least one append');
  const { customerId, aggregateType } = appends[0]!;
  if (appends.some((append) => append.customerId !== customerId || append.aggregateType !== aggregateType))
    throw new RingfoldError(
      'INVALID_ARGUMENT',
      'the appends of a check must go to one stream; send a check for each stream',
    );
  return { customerId, aggregateType, appends };
}

function checkToWire(check: AppendCheck): ringfold.v1.IAppendCheck {
  if (check.status === 'refused') return { error: errorToWire(check.error) };
  if (check.status === 'new') {
    const { hasRules, ruleError, newKeys = [] } = check;
    return { hasRules, ruleError: ruleError && errorToWire(ruleError), newKeys: [...newKeys] };
  }
  return { known: resultToWire(check.answer, (result) => result), isRemoved: check.status === 'removed' };
}

function checkFromWire({
  error,
  known,
  isRemoved,
  hasRules,
  ruleError,
  newKeys,
}: ringfold.v1.AppendCheck): AppendCheck {
  if (error) return { status: 'refused', error: errorFromWire(error) };
  if (known)
    return { status: isRemoved ? 'removed' : 'stored', answer: resultFromWire(known, appendResultFromWire) };
  const keys = newKeys.length > 0 && { newKeys: newKeys.map(({ index, key }) => ({ index, key })) };
  return { status: 'new', hasRules, ruleError: ruleError ? errorFromWire(ruleError) : undefined, ...keys };
}
