import type { TimeZone } from '../../lib/time/time-zone.js';
import type { DateOrder, DecimalSign } from '../../sources/date-and-decimal-formats.js';

export const IMPORT_FORMATS = ['jsonl', 'json', 'csv', 'xlsx', 'cdnow'] as const;
export type ImportFormat = (typeof IMPORT_FORMATS)[number];

export const ON_CHANGE = ['fail', 'skip', 'correct'] as const;
/** What to do with a line that names a recorded event but has different content. */
export type OnChange = (typeof ON_CHANGE)[number];

export const ON_REMOVED = ['skip', 'restore'] as const;
/** What to do with events of customers who were removed since they were imported. */
export type OnRemoved = (typeof ON_REMOVED)[number];

export const ON_OVERLAP = ['fail', 'merge', 'keep'] as const;
/** What to do with a payment that another source may have reported, when nothing proves it. */
export type OnOverlap = (typeof ON_OVERLAP)[number];

export const TRAITS_NEED_LIST = '--traits needs a customer list';

/** Options for files that contain records of another system rather than events. */
export interface MappingOptions {
  /** The name of a ready mapping, or the path of a mapping file. */
  mapping?: string;
  dates?: DateOrder;
  decimal?: DecimalSign;
  timeZone?: TimeZone;
  currency?: string;
  /** The column that identifies the customer. */
  customerId?: string;
  /** The columns of a customer list to store as traits. `*` stands for those that the mapping does not read. */
  traits?: readonly string[];
  /** Whether the rows after a bad line are needed. */
  keepGoing?: boolean;
}
