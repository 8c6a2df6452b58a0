import { randomBytes } from 'node:crypto';
import { CONTROL_CALLS } from '../../api/control-calls.js';
import type { Method } from '../../codec/method.js';
import { newWriteKey } from '../../core/access/write-key-text.js';
import { CALL_OPTIONS } from '../calls/check-request.js';
import { checkOneOf, checkText, invalid, shown } from '../check-arguments.js';
import type { CallOptions } from '../types.js';
import type { WriteKeyControl } from '../write-key-types.js';

const CREATE_OPTIONS = [...CALL_OPTIONS, 'isBrowser', 'rate', 'webhook', 'dropsCrawlers', 'isHistory'];
const UINT32_MAX = 2 ** 32 - 1;

/** Checks the options, builds the request once, and sends it with retries. */
type Call = <Request, Response>(
  method: Method<Request, unknown, Response>,
  options: CallOptions,
  request: () => Request,
  known?: readonly string[],
) => Promise<Response>;

export function writeKeyControl(call: Call): WriteKeyControl {
  const named = (name: string) => () => {
    checkText(name, 'name');
    return { name };
  };
  return {
    async create(name, options = {}) {
      let key = '';
      const request = () => {
        const { isBrowser = false, rate, webhook, dropsCrawlers = false, isHistory = false } = options;
        checkText(name, 'name');
        checkOneOf(isBrowser, [true, false], 'isBrowser');
        checkOneOf(dropsCrawlers, [true, false], 'dropsCrawlers');
        checkOneOf(isHistory, [true, false], 'isHistory');
        if (rate !== undefined && !(Number.isInteger(rate) && rate >= 1))
          throw invalid(`rate must be a whole number of at least 1, not ${shown(rate)}`);
        if (webhook === undefined) key = newWriteKey(isBrowser, randomBytes);
        else checkWebhook(webhook);
        return {
          name,
          isBrowser,
          key,
          rate: Math.min(rate ?? 0, UINT32_MAX),
          webhook,
          dropsCrawlers,
          isHistory,
        };
      };
      const created = await call(CONTROL_CALLS.createWriteKey, options, request, CREATE_OPTIONS);
      return { ...created, key };
    },
    list: async (options = {}) => call(CONTROL_CALLS.listWriteKeys, options, () => ({})),
    revoke: async (name, options = {}) =>
      (await call(CONTROL_CALLS.revokeWriteKey, options, named(name))).isChanged,
    async accept(name, sites, options = {}) {
      const request = () => {
        const { hasMoved = false } = options;
        checkText(name, 'name');
        if (!Array.isArray(sites)) throw invalid(`sites must be an array, not ${shown(sites)}`);
        for (const site of sites) checkText(site, 'a site');
        checkOneOf(hasMoved, [true, false], 'hasMoved');
        return { name, sites, hasMoved };
      };
      return await call(CONTROL_CALLS.acceptWebhookSites, options, request, [...CALL_OPTIONS, 'hasMoved']);
    },
    rejected: async (name, options = {}) => call(CONTROL_CALLS.listRejectedMessages, options, named(name)),
    warnings: async (name, options = {}) => call(CONTROL_CALLS.listMessageWarnings, options, named(name)),
    deletions: async (options = {}) => call(CONTROL_CALLS.listDeletionRequests, options, () => ({})),
    async dismiss(id, options = {}) {
      await call(CONTROL_CALLS.dismissWebhookLoss, options, () => {
        checkText(id, 'id');
        return { id };
      });
    },
  };
}

function checkWebhook(webhook: unknown): void {
  const { vendor, ...optional } = Object(webhook);
  checkText(vendor, 'webhook.vendor');
  for (const [field, value] of Object.entries(optional)) {
    checkOneOf(field, ['shop', 'mapping'], 'an optional field of webhook');
    if (value !== undefined) checkText(value, `webhook.${field}`);
  }
}
