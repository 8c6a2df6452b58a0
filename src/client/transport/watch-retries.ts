import { refusalBehind } from '../../core/write-outcome.js';
import type { CallOptions } from '../types.js';

/** The key of a call's retry listener. It is a symbol, because it is not a public option. */
export const ON_RETRY = Symbol('onRetry');

export interface WatchedOptions extends CallOptions {
  readonly [ON_RETRY]?: () => void;
}

/**
 * Makes a call, and reports whether the client has retried any part of it. An earlier attempt may then have taken effect.
 * @throws a retry's lasting refusal as it is
 */
export async function watchRetries<Result>(
  options: CallOptions | undefined,
  call: (options: WatchedOptions) => Promise<Result>,
): Promise<{ result: Result; wasRetried: boolean }> {
  let wasRetried = false;
  const onRetry = () => {
    wasRetried = true;
  };
  const result = await call({ ...options, [ON_RETRY]: onRetry }).catch((thrown) =>
    Promise.reject(refusalBehind(thrown)),
  );
  return { result, wasRetried };
}
