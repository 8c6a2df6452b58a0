import { expect, it } from 'vitest';
import { ringfold } from '../../src/codec/generated/messages.js';
import { decodeError, encodeErrorForPeer } from '../../src/codec/wire/error-detail.js';
import { RingfoldError } from '../../src/core/errors.js';

it.each(['RULE_REFUSED', 'RULE_FAILED'] as const)('%s is a known, final error to an earlier node', (code) => {
  const error = new RingfoldError(code, 'no', { details: { reason: 'too few' } });
  const bytes = encodeErrorForPeer(error);
  expect(ringfold.v1.ErrorDetail.decode(bytes)).toMatchObject({ code: 'INVALID_ARGUMENT', retryable: false });
  expect(decodeError(bytes, 'INTERNAL')!.toJSON()).toEqual(error.toJSON());
});
