import type { RefusalReason } from '../../../core/shop/people.js';
import { counted } from '../../../lib/text/printable.js';
import type { Remark } from '../../../sources/remark.js';

export const LINKED: Remark = {
  code: 'linked',
  text: (count) =>
    `${counted(count, 'link')} made between customers that the file shows to be one person. ` +
    '`ringfold person ID` shows them, and `ringfold unlink` removes one.',
};

export const ADDRESS_PASSED_ON: Remark = {
  code: 'address-passed-on',
  text: (count) =>
    `Somebody had given up the email address of ${counted(count, 'record')}, so its former and its new owner are kept apart. ` +
    '`ringfold identifiers review` names them. If they are one person, join them with `ringfold link`.',
};

const REASONS: Record<RefusalReason, string> = {
  junk: 'it is a placeholder or malformed',
  blocked: 'it is on the block list',
  'shared-device': 'the device belongs to another person',
  'shared-identifier':
    'it belongs to another user. If the two are one person, join them with `ringfold link`',
  unlinked: 'it belongs to a customer that was unlinked from this one',
  'address-passed-on': 'it now belongs to somebody else',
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
