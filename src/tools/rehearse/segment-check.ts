import type { CallOptions, Client } from '../../client/types.js';
import { RingfoldError } from '../../core/errors.js';
import { foldingFingerprint, type ModelOutline } from '../../core/model/model-outline.js';
import type { ModelComparison, Unchecked } from './model-comparison.js';

export interface FailingSegment {
  readonly segment: string;
  readonly reason: string;
}

/** @param failureOf says why a segment would fail with the new model; the condition is a JSON text */
export async function checkSegments(
  client: Client,
  callOptions: CallOptions,
  { running, next }: ModelComparison,
  failureOf: (
    segment: { name: string; condition: string },
    earlier?: { aggregates: ModelOutline },
  ) => string | undefined,
): Promise<{ failing: FailingSegment[]; rebuilt: string[]; unchecked: Unchecked[] }> {
  const failing: FailingSegment[] = [];
  const rebuilt: string[] = [];
  const unchecked: Unchecked[] = [];
  const segments = await client.segments.list(callOptions).catch((thrown: unknown) => {
    const { code, message } = RingfoldError.from(thrown);
    if (code === 'CANCELLED') throw thrown;
    unchecked.push({ what: 'segments', reason: message });
    return [];
  });
  const rebuilds = running !== undefined && foldingFingerprint(running.current) !== foldingFingerprint(next);
  for (const { name, condition, status, problem } of segments) {
    const failureSince = (aggregates?: ModelOutline) =>
      failureOf({ name, condition: JSON.stringify(condition) }, aggregates && { aggregates });
    const reason = failureSince(running?.current) ?? failureSince(running?.previous);
    if (reason !== undefined) failing.push({ segment: name, reason });
    else if (status === 'failed')
      unchecked.push({
        what: `whether segment '${name}' would work again`,
        reason: problem ?? 'it has failed',
      });
    else if (rebuilds) rebuilt.push(name);
  }
  return { failing, rebuilt, unchecked };
}
