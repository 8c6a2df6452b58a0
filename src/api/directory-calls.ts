/**
 * The rows of the table for the list of persons, the search and the overview. Each handler is a `Composite`: it reads
 * through other calls as the caller, so the masks and the read log of those calls apply.
 */
import { listPersonsCodec, searchCodec } from '../codec/wire/directory.js';
import { getPersonOverviewCodec } from '../codec/wire/person-overview.js';
import { CUSTOMER } from '../core/access/caller.js';
import { call } from './call.js';

export const DIRECTORY_CALLS = {
  listPersons: call({
    kind: 'report',
    codec: listPersonsCodec,
    route: 'any_node',
    right: (caller) => caller.need('read', CUSTOMER),
  }),

  // It is a call of its own because an older node would ignore new fields of `getPerson`.
  getPersonOverview: call({
    kind: 'report',
    codec: getPersonOverviewCodec,
    route: 'any_node',
    right: (caller) => caller.needAny('read'),
  }),

  search: call({
    kind: 'report',
    codec: searchCodec,
    route: 'any_node',
    // Any aggregate or index is enough, because the search skips those that the caller may not read.
    right(caller) {
      const { read, indexes } = caller.rights;
      if (read.length === 0 && indexes.length === 0) caller.need('read', CUSTOMER);
    },
  }),
};
