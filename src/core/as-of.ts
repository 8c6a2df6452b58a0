import type { GetRequest } from './customer-store.js';
import { invalidArgument } from './errors.js';

interface Moments {
  readonly atRevision: number | undefined;
  readonly atTimeMs: number | undefined;
  readonly occurredByMs: number | undefined;
}

/** Combines a lookup's options. @throws INVALID_ARGUMENT for a revision together with a time */
export function asOfMoments({ atRevision, atTimeMs, occurredByMs }: Moments): GetRequest['asOf'] {
  if (atTimeMs === undefined && occurredByMs === undefined)
    return atRevision === undefined ? undefined : { kind: 'revision', revision: atRevision };
  if (atRevision !== undefined)
    throw invalidArgument(`give atRevision or ${atTimeMs === undefined ? 'occurredBy' : 'atTime'}, not both`);
  const timeMs = atTimeMs ?? Number.POSITIVE_INFINITY;
  return occurredByMs === undefined ? { kind: 'time', timeMs } : { kind: 'time', timeMs, occurredByMs };
}

export function occurredByOf(asOf: GetRequest['asOf']): number | undefined {
  return asOf?.kind === 'time' ? asOf.occurredByMs : undefined;
}
