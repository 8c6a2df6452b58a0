import type { AwaitErasureRequest, ErasureMark, ErasureReport } from '../../core/erasure.js';
import { RingfoldError } from '../../core/errors.js';
import { LIMITS } from '../../core/limits.js';
import { ringfold } from '../generated/messages.js';
import { coding } from '../method.js';

/** @throws INVALID_ARGUMENT, REQUEST_TOO_LARGE */
export function checkErasedCount(count: number): void {
  if (count <= LIMITS.erasedCustomersMax) return;
  const message = `a receipt covers at most ${LIMITS.erasedCustomersMax} customers, not ${count}; ask for several`;
  throw new RingfoldError('REQUEST_TOO_LARGE', message);
}

export const awaitErasureCodec = {
  request: coding(
    ringfold.v1.AwaitErasureRequest,
    ({ customerHashes, waitMs }: AwaitErasureRequest) => ({ customerHashes: [...customerHashes], waitMs }),
    ({ customerHashes, waitMs }) => {
      checkErasedCount(customerHashes.length);
      return { customerHashes, waitMs };
    },
  ),
  response: coding(
    ringfold.v1.AwaitErasureResponse,
    (report: ErasureReport) => ({
      ...report,
      nodes: [...report.nodes],
      unconfirmedPartitions: [...report.unconfirmedPartitions],
      formerNodeIds: [...report.formerNodeIds],
    }),
    ({ isComplete, clusterId, checkedAtMs, nodes, unconfirmedPartitions, formerNodeIds, database }) => ({
      isComplete,
      clusterId,
      checkedAtMs,
      unconfirmedPartitions,
      formerNodeIds,
      database,
      nodes: nodes.map(({ nodeId, address, copies, obstacle }) => ({ nodeId, address, copies, obstacle })),
    }),
  ),
};

/** Between nodes. erasure.proto explains the fields of both messages. */
export interface ErasureQuestion {
  readonly customerHashes: readonly number[];
  readonly marks: readonly ErasureMark[];
  /** The question is about all customers of the hashes' partitions. */
  readonly isOfAll?: boolean;
}

export interface ErasureAnswer {
  readonly copies: readonly ErasureMark[];
  readonly obstacle: string;
}

export const erasureQuestionCoding = coding(
  ringfold.internal.ErasureQuestion,
  ({ customerHashes, marks, isOfAll }: ErasureQuestion) => ({
    isOfAll,
    customerHashes: [...customerHashes],
    marks: [...marks],
  }),
  ({ customerHashes, marks, isOfAll }) => ({ customerHashes, marks, isOfAll }),
);

export const erasureAnswerCoding = coding(
  ringfold.internal.ErasureAnswer,
  ({ copies, obstacle }: ErasureAnswer) => ({ copies: [...copies], obstacle }),
  ({ copies, obstacle }) => ({ copies, obstacle }),
);
