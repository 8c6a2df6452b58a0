/**
 * The rows of the table for the list of persons and the search. Their handlers are a `Composite` each: they read through
 * other calls as the caller, so the masks and the read log of those calls apply.
 */
import { listPersonsCodec, searchCodec } from '../codec/wire/directory.js';
import { CUSTOMER } from '../core/access/caller.js';
import { call } from './call.js';

export const DIRECTORY_CALLS = {
  listPersons: call({
    kind: 'report',
    codec: listPersonsCodec,
    route: 'any_node',
    right: (caller) => caller.need('read', CUSTOMER),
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
