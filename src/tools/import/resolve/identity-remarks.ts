import type { RefusalReason } from '../../../core/people.js';
import { counted } from '../../../lib/printable.js';
import type { Remark } from '../../../sources/remark.js';

export const LINKED: Remark = {
  code: 'linked',
  text: (count) =>
    `${counted(count, 'link')} made between customers that the file shows to be one person. ` +
    '`ringfold person ID` shows them, and `ringfold unlink` takes one back.',
};

const REASONS: Record<RefusalReason, string> = {
  junk: 'it is a placeholder or malformed',
  blocked: 'it is on the block list',
  'shared-device': 'the device belongs to another person',
  'shared-identifier':
    'it belongs to another account. If the two are one person, join them with `ringfold link`',
  unlinked: 'it belongs to a customer that was unlinked from this one',
  'too-many-customers': 'the person would have too many customers',
  'too-many-devices': 'the person would have too many devices',
  'too-many-identifiers': 'the customer has too many identifiers',
};

export function refusedIdentifier(reason: RefusalReason): Remark {
  return {
    code: `identifier-${reason}`,
    text: (count) =>
      `An identifier in ${counted(count, 'record')} was not used to link customers, because ${REASONS[reason]}.`,
  };
}
