/**
 * Compares the site that a webhook names with the sites of its key.
 *
 * - A key learns its site, so existing keys get the guard without configuration.
 * - Another site gets status 200 and counts as a loss. It may be the shop after a move, and WooCommerce disables a
 *   failing webhook.
 * - A webhook is stored if it lacks the header, or if its site cannot be recorded. Such senders must keep working, and
 *   a sale must need only its own partitions.
 * - Customer numbers belong to the exact header of a site's first webhook. A new address keeps them only with
 *   `--moved`, because a copy and its shop give the same new number to different people.
 */
import { vendorOf } from '../../core/shop/vendors.js';
import { addressOf, findSite } from '../../core/shop/webhook-sites.js';
import { Rejection } from '../write-keys/rejections.js';
import type { WriteKeys } from '../write-keys/write-keys.js';
import type { StoredKey } from '../write-keys/write-keys-aggregate.js';
import { type Delivery, type DeliveryWarning, headerOf, type Reading } from './vendors/delivery.js';

export interface SiteCheck {
  /** The key, with the site that it may just have learnt. */
  readonly key: StoredKey;
  readonly warning?: DeliveryWarning;
  /** Present if the webhook comes from another site. */
  readonly other?: { readonly address: string; readonly rejection: Rejection };
}

/** Makes no call for a site that the key knows, and never rejects. */
export async function checkSite(
  keys: WriteKeys,
  key: StoredKey,
  delivery: Delivery,
  reading: Reading,
): Promise<SiteCheck> {
  const rule = ruleOf(key);
  // A key must not learn from a test, which may name an invented shop.
  const isTest = reading.kind === 'rejected' && reading.reason === 'test-mode';
  if (rule === undefined || isTest || rule.sharedTopics.includes(reading.topic)) return { key };
  const header = siteHeaderOf(key, delivery);
  const address = addressOf(header);
  if (address === '')
    return key.knownSites
      ? unchecked(key, `it lacks the header ${rule.header}. Check that no proxy drops headers`)
      : { key };
  if (findSite(key.knownSites ?? [], header)?.numberScope !== undefined) return { key };
  // Ask the keys' owner before a rejection too, because the operator may just have accepted this address.
  const knownSites = (await keys.learnSite(key, header)) ?? key.knownSites;
  if (knownSites === undefined) return unchecked(key, `the key could not record ${address} as its site yet`);
  if (findSite(knownSites, header)) return { key: { ...key, knownSites } };
  const detail = `it comes from ${address}, but the key's site is ${knownSites.map((site) => site.address).join(', ')}. See \`ringfold write-key accept --help\``;
  return { key, other: { address, rejection: new Rejection('other-site', detail) } };
}

/** Returns the scope that the key has recorded for a delivery's customer numbers. */
export function numberScopeOf(key: StoredKey, delivery: Delivery): string | undefined {
  const { knownSites = [] } = key;
  const header = siteHeaderOf(key, delivery);
  const isImplied = header === '' && knownSites.length === 1;
  return (isImplied ? knownSites[0] : findSite(knownSites, header))?.numberScope;
}

function ruleOf({ webhook }: StoredKey) {
  return vendorOf(webhook?.vendor).webhooks?.site;
}

function siteHeaderOf(key: StoredKey, delivery: Delivery): string {
  const rule = ruleOf(key);
  return rule === undefined ? '' : headerOf(delivery, rule.header.toLowerCase());
}

function unchecked(key: StoredKey, cause: string): SiteCheck {
  const message = `The webhook was taken without a check of its site, because ${cause}.`;
  return { key, warning: { code: 'site-unchecked', message } };
}
