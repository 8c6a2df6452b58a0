import type { Client } from '../../client/types.js';

/** The calls that an import makes. A dry run answers them without writing. */
export type ImportStore = Pick<
  Client,
  'appendMany' | 'getMany' | 'read' | 'find' | 'subscribe' | 'restore' | 'person'
>;
