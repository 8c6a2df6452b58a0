/** Webhooks that were not applied and will not come again. docs/reference/webhooks.md has the rules. */
import { momentText } from '../lib/time/moment.js';

const IMPORT = "the vendor's orders, payments and customers that have changed";

/** What has happened, and what the operator does about it. The loss's period completes each text. */
const ADVICE = {
  unavailable: `the cluster was unavailable or overloaded, or a node stopped. Import ${IMPORT}`,
  rate: `the key was over its rate. Create it again with a higher --rate, and import ${IMPORT}`,
  unverified: `a node lacked the key or its signing secret. Import ${IMPORT}`,
  revoked: `the key was revoked while they waited. If you still need the shop's data, import ${IMPORT}`,
  model: `the model's code failed. Mend the model, and import ${IMPORT}`,
  rejected: `the payload was unreadable, or its payment was unknown. Check the webhook's API version, and import ${IMPORT}`,
  'other-site': `their site is not the key's. If it is a copy of the shop, delete its webhooks there. If it is the shop, run \`ringfold write-key accept NAME ADDRESS\` (with --moved if it has a new address), make up for its deletions, and import ${IMPORT}`,
  'deleted-order': 'a deleted order may still count. Cancel the orders that the shop has deleted or trashed',
  'deletion-request':
    'a request to delete a customer could not be listed. Handle those in `ringfold write-key deletions`, and remove the customers that the vendor has deleted or anonymised',
} as const;

export type LossCause = keyof typeof ADVICE;

/** All webhooks that one key has lost for one cause. It says nothing about their customers or orders. */
export interface WebhookLoss {
  /** Changes with every further webhook, so that a dismissal covers only what its author has seen. */
  readonly id: string;
  /** `*` stands for the keys that did not fit the list. */
  readonly keyName: string;
  /** Such as `unavailable` or `model`. Later versions may add causes. */
  readonly cause: string;
  /** At least this many deliveries were not applied. */
  readonly count: number;
  /** The earliest change at the vendor. That can be long before its delivery. */
  readonly fromMs: number;
  readonly untilMs: number;
  /** For the cause `other-site`: the address of the latest sender. */
  readonly site?: string | undefined;
}

/** The losses that one node knows. */
export interface WebhookLosses {
  /** The cluster's list, as the node has last read it. */
  readonly stored: readonly WebhookLoss[];
  /** Grows with every change of the cluster's list. */
  readonly version: number;
  /** The node's own losses that it could not store yet. */
  readonly unstored: readonly WebhookLoss[];
}

/** Describes a loss and its remedy, for `ringfold status` and the log. */
export function lossText({ keyName, cause, count, fromMs, untilMs, site }: WebhookLoss): string {
  const advice = ADVICE[cause as LossCause] ?? `${cause}. Import ${IMPORT}`;
  const period = `from ${momentText(fromMs)} to ${momentText(untilMs)}`;
  const sender = site ? `, the latest from ${site}` : '';
  return `webhooks of '${keyName}' are lost (at least ${count}${sender}): ${advice} ${period}`;
}
