/** Checks and reads the settings of a webhook key. */
import { invalidArgument } from '../../core/errors.js';
import { VENDOR_NAMES, type VendorName, vendorOf } from '../../core/shop/vendors.js';
import {
  type NewWriteKey,
  secretVariableOf,
  type WebhookSettings,
  type WriteKey,
} from '../../core/shop/write-keys.js';
import { utf8Bytes } from '../../lib/binary/bytes.js';
import { jsonPath } from '../../lib/json/json-path.js';
import { MAPPING, type Mapping, webhookProblemOf } from '../../sources/mapping.js';
import { reportSchema } from '../reports/report-schema.js';
import { WEBHOOK_LIMITS } from './webhook-limits.js';

/** What a write key says about its deliveries. */
export interface DeliverySource {
  readonly vendor: VendorName;
  /** The same as an import's `--source`. Empty if the shop has no name. */
  readonly shop: string;
  /** Reads the topics that Ringfold does not know. */
  readonly mapping?: Mapping | undefined;
  /** Replaces the sender's URL as the scope of customer numbers, so that they outlast a change of that URL. */
  readonly numberScope?: string | undefined;
}

/** @throws INVALID_ARGUMENT */
export function checkWebhookKey({ isBrowser, key }: NewWriteKey, webhook: WebhookSettings): void {
  if (isBrowser || key !== '')
    throw invalidArgument('a key for webhooks has no text, and cannot be a key for browsers');
  sourceOf(webhook);
}

/**
 * Refuses a name whose secret variable another key already uses. One shop's secret must not sign for another shop.
 * @throws INVALID_ARGUMENT
 */
export function checkOwnVariable(name: string, keys: readonly WriteKey[]): void {
  const variable = secretVariableOf(name);
  const other = keys.find((key) => key.webhook && secretVariableOf(key.name) === variable);
  if (other !== undefined)
    throw invalidArgument(
      `the write key '${other.name}' already reads its secret from ${variable}; choose another name`,
    );
}

/** @throws INVALID_ARGUMENT unless the key's vendor names the site in its webhooks */
export function checkHasSites({ name, webhook }: WriteKey): void {
  if (vendorOf(webhook?.vendor).webhooks?.site === undefined)
    throw invalidArgument(`the key '${name}' has no site: only the webhooks of shops name one`);
}

/** @throws INVALID_ARGUMENT */
export function sourceOf({ vendor: name, shop, mapping }: WebhookSettings): DeliverySource {
  const vendor = VENDOR_NAMES.find((one) => one === name);
  if (vendor === undefined) throw invalidArgument(`a webhook's vendor is one of ${VENDOR_NAMES.join(', ')}`);
  const { error } = reportSchema.shape.shop.safeParse(shop);
  if (error !== undefined) throw invalidArgument(`the shop's name is wrong: ${error.issues[0]!.message}`);
  return { vendor, shop: shop ?? '', mapping: mapping === undefined ? undefined : mappingOf(mapping) };
}

function mappingOf(text: string): Mapping {
  const { mappingBytesMax } = WEBHOOK_LIMITS;
  if (utf8Bytes(text).length > mappingBytesMax)
    throw invalidArgument(
      `a key's mapping has at most ${mappingBytesMax} bytes; divide the topics among several keys`,
    );
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    throw invalidArgument('the mapping is not JSON');
  }
  const { data, error } = MAPPING.safeParse(json);
  const problem = data && webhookProblemOf(data);
  if (problem !== undefined) throw invalidArgument(`the mapping is wrong: ${problem}`);
  if (data !== undefined) return data;
  const { path, message } = error.issues[0]!;
  throw invalidArgument(`${jsonPath(['mapping', ...path])} is wrong: ${message}`);
}
