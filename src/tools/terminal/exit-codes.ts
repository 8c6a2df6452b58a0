import type { ErrorCode } from '../../core/errors.js';

/** The exit codes of the process. docs/reference/commands.md is generated from them. */
export const EXIT = {
  ok: 0,
  failed: 1,
  invalid: 2,
  notFound: 3,
  conflict: 4,
  unavailable: 5,
  storage: 6,
  degraded: 7,
  removed: 8,
  differs: 9,
  denied: 10,
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

export const EXIT_MEANINGS: Readonly<Record<keyof typeof EXIT, string>> = {
  ok: 'success',
  failed: 'other failure: a bug, a fault in the model, or lines skipped by `import`',
  invalid: 'wrong command line or input',
  notFound: 'no such customer, stream or revision',
  conflict: 'conflict with the stored events',
  unavailable: 'not available: no answer, too busy, or in use by another process',
  storage: 'a full disk, a damaged store or backup, or a store of another format',
  degraded: 'the cluster has a problem or is not ready, or a scrub is incomplete',
  removed: 'the node was removed from its cluster (`start`)',
  differs: 'states differ, or the new model has warnings (`rehearse`)',
  denied: 'no valid token, or the account lacks the right',
  interrupted: 'interrupted or cancelled',
};

const BY_ERROR_CODE: Readonly<Record<ErrorCode, ExitCode>> = {
  INVALID_ARGUMENT: EXIT.invalid,
  REQUEST_TOO_LARGE: EXIT.invalid,
  UNKNOWN_AGGREGATE: EXIT.invalid,
  UNKNOWN_EVENT: EXIT.invalid,
  INVALID_EVENT: EXIT.invalid,
  INVALID_CHECKPOINT: EXIT.invalid,
  INVALID_SESSION_TOKEN: EXIT.invalid,
  UNAUTHENTICATED: EXIT.denied,
  PERMISSION_DENIED: EXIT.denied,
  REVISION_CONFLICT: EXIT.conflict,
  APPEND_ID_REUSED: EXIT.conflict,
  KEY_TAKEN: EXIT.conflict,
  REVISION_NOT_REACHED: EXIT.notFound,
  CUSTOMER_REMOVED: EXIT.notFound,
  FOLD_FAILED: EXIT.failed,
  MODEL_OUTDATED: EXIT.failed,
  RULE_REFUSED: EXIT.conflict,
  RULE_FAILED: EXIT.failed,
  STAGE_FAILED: EXIT.failed,
  STAGE_UNAVAILABLE: EXIT.unavailable,
  RESOURCE_EXHAUSTED: EXIT.unavailable,
  UNAVAILABLE: EXIT.unavailable,
  NOT_OWNER: EXIT.unavailable,
  STORAGE_FULL: EXIT.storage,
  DEADLINE_EXCEEDED: EXIT.unavailable,
  CANCELLED: EXIT.interrupted,
  STORAGE_DAMAGED: EXIT.storage,
  STORAGE_FAILED: EXIT.storage,
  INVALID_CONFIGURATION: EXIT.invalid,
  INVALID_MODEL: EXIT.invalid,
  DATA_DIRECTORY_IN_USE: EXIT.unavailable,
  DATA_DIRECTORY_UNSUPPORTED: EXIT.storage,
  ADDRESS_IN_USE: EXIT.unavailable,
  NODE_REMOVED: EXIT.removed,
  CLOSED: EXIT.failed,
  INTERNAL: EXIT.failed,
};

export function exitCodeOf(code: ErrorCode): ExitCode {
  return BY_ERROR_CODE[code];
}

/** For `--help`: one line for each exit code. */
export function exitCodesHelp(): string {
  const lines = Object.entries(EXIT).map(([name, code]) => {
    return `  ${String(code).padEnd(4)} ${EXIT_MEANINGS[name as keyof typeof EXIT]}`;
  });
  return ['Exit codes:', ...lines].join('\n');
}
