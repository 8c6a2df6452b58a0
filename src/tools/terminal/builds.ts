/** What commands say about the indexes and projections that a cluster is building. */
import type { CallOptions, Client } from '../../client/types.js';
import { isReserved } from '../../core/reserved-names.js';
import { buildsText, type ClusterBuilds, isReady, viewsText } from '../../core/view-builds.js';
import { printable } from '../../lib/text/printable.js';

const ASKING_MS_MAX = 3000;
/** A command that has run this long may be waiting for an index. */
const WATCH_INTERVAL_MS = 4000;

/** Undefined if the cluster cannot tell. It never fails, and starts no build. */
export async function askBuilds(client: Client, { signal }: CallOptions): Promise<ClusterBuilds | undefined> {
  try {
    return (await client.readableModel({ signal, deadlineMs: ASKING_MS_MAX, withBuilds: true })).builds;
  } catch {
    return undefined;
  }
}

/**
 * Runs work that may wait for an index, and reports the cluster's builds every few seconds meanwhile.
 * @param show gets an empty text while nothing is being built
 */
export async function watchingBuilds<Result>(
  client: Client,
  show: (text: string) => void,
  work: () => Promise<Result>,
): Promise<Result> {
  const ended = new AbortController();
  const timer = setInterval(async () => {
    const { builds = [] } = (await askBuilds(client, { signal: ended.signal })) ?? {};
    const running = builds.filter(({ state }) => state === 'building');
    if (!ended.signal.aborted) show(running.length === 0 ? '' : printable(`building ${buildsText(running)}`));
  }, WATCH_INTERVAL_MS);
  try {
    return await work();
  } finally {
    clearInterval(timer);
    ended.abort();
  }
}

/** The last line of an import or a restore. */
export function readinessText(known: ClusterBuilds): string {
  const stopped = known.builds.filter(({ state }) => state === 'stopped');
  const running = known.builds.filter(({ state }) => state !== 'stopped');
  const sentences = [
    isReady(known) ? 'The store is ready.' : 'The store is not ready yet.',
    running.length > 0 && `It still builds ${buildsText(running)}.`,
    stopped.length > 0 && `It cannot build ${viewsText(stopped).text}: see \`ringfold status\`.`,
    !known.isComplete && 'Some partitions do not answer.',
  ];
  return printable(sentences.filter(Boolean).join(' '));
}

/** The same for `--json`. Both fields are absent if the cluster cannot tell. */
export function readinessJson(known: ClusterBuilds | undefined) {
  return known && { isReady: isReady(known), builds: known.builds.filter(({ name }) => !isReserved(name)) };
}
