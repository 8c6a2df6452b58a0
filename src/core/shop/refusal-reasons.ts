/** Why a guard refuses an identifier. The console reads these through the HTTP schemas, so this file imports nothing. */
export const REFUSAL_REASONS = [
  // A placeholder such as `null`, `guest`, `0` or `noreply@…`, or a malformed address or number.
  'junk',
  'blocked',
  // The first person keeps the device, unless only a browser has linked the two.
  'shared-device',
  // The link would join two users, two ids of one foreign system, or two addresses that share only a phone number.
  'shared-identifier',
  // The link would join two customers that somebody has unlinked. The review does not list it.
  'unlinked',
  'too-many-customers',
  'too-many-devices',
  'too-many-identifiers',
  // An email address has a new owner. The review lists both owners until they are linked.
  'address-passed-on',
] as const;

/** The review also lists doubtful links and numbers, which no guard refuses. */
export const REVIEW_REASONS = [
  ...REFUSAL_REASONS,
  // An address was used after its owner had changed it, but before that change arrived.
  'address-reused',
  // Two users are joined only by a tracked alias.
  'aliased-accounts',
  // Two linked users never had an own address in common.
  'different-addresses',
  // Two users, or two guests with data, are joined only by provisional links.
  'shared-contact',
  // A vendor's number leads to two persons. The row stays if an order was stored under its contact address.
  'shared-number',
  // Two sources have one order for two persons. It counts for the holder alone.
  'same-order',
  // Two sources may have one order for two persons, but their records do not prove it. It counts for both.
  'maybe-same-order',
] as const;
