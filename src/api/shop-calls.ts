import { ACCESS_REPORT_CALLS } from './access-report-calls.js';
import { DIRECTORY_CALLS } from './directory-calls.js';
import { PEOPLE_CALLS } from './people-calls.js';
import { REPORT_CALLS } from './report-calls.js';
import { SEGMENT_CALLS } from './segment-calls.js';
import { WRITE_KEY_CALLS } from './write-key-calls.js';

/** The entries in the table of calls that a node's features answer. The store answers all others. */
export const SHOP_CALLS = {
  ...PEOPLE_CALLS,
  ...REPORT_CALLS,
  ...SEGMENT_CALLS,
  ...DIRECTORY_CALLS,
  ...ACCESS_REPORT_CALLS,
  ...WRITE_KEY_CALLS,
};

export type ShopCallName = keyof typeof SHOP_CALLS;
