/** Why a guard refuses an identifier. The console reads these through the HTTP schemas, so this file imports nothing. */
export const REFUSAL_REASONS = [
  'junk',
  'blocked',
  'shared-device',
  'shared-identifier',
  'unlinked',
  'too-many-customers',
  'too-many-devices',
  'too-many-identifiers',
  'address-passed-on',
] as const;

/** The review also lists doubtful links and numbers, which no guard refuses. */
export const REVIEW_REASONS = [
  ...REFUSAL_REASONS,
  'address-reused',
  'aliased-accounts',
  'different-addresses',
  'shared-contact',
  'shared-number',
] as const;
