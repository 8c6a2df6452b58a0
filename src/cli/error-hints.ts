import type { ErrorCode, RingfoldError } from '../core/errors.js';
import { systemFailureOf } from '../lib/system/system-failure.js';
import { printable } from '../lib/text/printable.js';

const HELP_OF_COMMAND = 'see `ringfold help <command>`';

/** What the user can do about an error. Empty if the message already says so. */
const HINTS: Readonly<Record<ErrorCode, string>> = {
  INVALID_ARGUMENT: HELP_OF_COMMAND,
  REQUEST_TOO_LARGE: 'send less at once; docs/reference/limits.md has the limits',
  UNKNOWN_AGGREGATE: 'for an aggregate of your own, start the node with your --model',
  UNKNOWN_EVENT: 'check --aggregate; for an event of your own, start the node with your --model',
  INVALID_EVENT:
    'the built-in events are in docs/reference/customer-model.md; yours are in your --model file',
  INVALID_CHECKPOINT: 'to start again, delete the checkpoint and use --from-beginning',
  INVALID_SESSION_TOKEN: 'use the exact token that this cluster returned, or none',
  REVISION_CONFLICT: 'the customer has changed: check it with `ringfold get`, then append again',
  APPEND_ID_REUSED: 'use a new append id for different events',
  REVISION_NOT_REACHED: '`ringfold events <customer> --backwards` shows the latest revisions',
  CUSTOMER_REMOVED: '',
  FOLD_FAILED: 'correct the fold or the event; see docs/guides/mend-a-stream.md',
  MODEL_OUTDATED: 'restart the node with the newer model',
  UNAUTHENTICATED: 'set RINGFOLD_TOKEN to a token from `ringfold access grant`',
  PERMISSION_DENIED: 'an operator can give the right with `ringfold access grant`',
  KEY_TAKEN: '',
  RULE_REFUSED: '',
  RULE_FAILED: 'correct `allow` or the failing fold; see docs/reference/intake.md',
  STAGE_FAILED: 'correct the event, or the stage in the model file',
  STAGE_UNAVAILABLE: 'check the service that the stage calls, then try again',
  RESOURCE_EXHAUSTED: 'the node is busy; try again in a moment',
  UNAVAILABLE: 'is the node running? `ringfold start` starts one; --address or --control names another',
  NOT_OWNER: 'the partition has just moved; try again in a moment',
  STORAGE_FULL: 'free space on the disk; the node then continues by itself',
  DEADLINE_EXCEEDED: 'try again, or allow more time: --deadline 30s',
  CANCELLED: '',
  STORAGE_DAMAGED: 'stop the node, then run `ringfold recover --data-dir <directory>`',
  STORAGE_FAILED: 'check the disk and the log of the node, then restart it',
  INVALID_CONFIGURATION: HELP_OF_COMMAND,
  INVALID_MODEL: 'docs/reference/models.md shows what a model file exports',
  DATA_DIRECTORY_IN_USE: 'stop the other process, or choose another directory with --data-dir',
  DATA_DIRECTORY_UNSUPPORTED: '',
  ADDRESS_IN_USE: 'stop the other process, or choose another --listen. A node takes 7 ports in a row',
  NODE_REMOVED: '',
  CLOSED: '',
  INTERNAL: 'this is a bug; repeat the command with --verbose and report the output',
};

/** A shorter deadline is usually a mistake: `--deadline 5` means 5 ms. */
const USUAL_DEADLINE_MS_MIN = 1000;

export interface Failed {
  /** The command that failed. Undefined if there is no such command. */
  readonly command: string | undefined;
  /** The value of `--deadline`. */
  readonly deadlineMs?: number | undefined;
}

export function hintOf(
  { code, message, details, cause }: Pick<RingfoldError, 'code' | 'message' | 'details' | 'cause'>,
  { command, deadlineMs }: Failed,
): string {
  if (code === 'DEADLINE_EXCEEDED' && deadlineMs !== undefined && deadlineMs < USUAL_DEADLINE_MS_MIN)
    return `--deadline was ${deadlineMs} ms; for seconds, write it like 5s`;
  // A plain repeat could do the write twice. The message says how to repeat it.
  if (code === 'DEADLINE_EXCEEDED' && details.outcome === 'unknown') return 'allow more time: --deadline 30s';
  if (code === 'PERMISSION_DENIED' && details.right !== undefined)
    return printable(`an operator can run \`ringfold access grant ${details.account} ${details.right}\``);
  // A node did answer, and its message says what it is waiting for.
  if (code === 'UNAVAILABLE' && details.address === undefined) return '';
  // The node is running, and the message says how to connect to it.
  if (code === 'UNAVAILABLE' && message.includes(' --c')) return '';
  if (code === 'INVALID_CHECKPOINT' && details.reason !== undefined) return checkpointHint(details);
  // The usual hints are about appends. These messages already say what to do.
  if (code === 'REQUEST_TOO_LARGE' && (command === 'why' || command === 'sql')) return '';
  if (
    code === 'REVISION_CONFLICT' &&
    (command === 'values' || command === 'import' || /`ringfold person`|--alone/.test(message))
  )
    return '';
  if (details.hasStopped !== undefined || (code === 'FOLD_FAILED' && (details.index ?? details.projection)))
    return 'see docs/reference/models.md#when-a-view-fails';
  // The usual hints ask for another --model, which would not help here.
  if (code === 'MODEL_OUTDATED' && details.segment !== undefined) return '';
  if (message.includes('--accept-change'))
    return 'see docs/guides/change-a-model.md#if-a-node-refuses-the-model';
  if (message.includes('--previous-model'))
    return 'docs/guides/change-a-model.md shows the steps of a rollout';
  // The error concerns a backup, not a node, and its message says what to do.
  if (details.backup !== undefined) return '';
  // No token would help.
  if (details.hasNoAccounts !== undefined) return '';
  // A failure of the system is not a bug. Messages with other codes already include the remedy.
  const failure = systemFailureOf(cause);
  if (failure !== undefined) return code === 'INTERNAL' ? `${failure.reason}: ${failure.remedy}` : '';
  // An import chooses append ids itself.
  const hint = code === 'APPEND_ID_REUSED' && command === 'import' ? HELP_OF_COMMAND : HINTS[code];
  if (hint !== HELP_OF_COMMAND) return hint;
  return command === undefined ? 'see `ringfold --help`' : `see \`ringfold help ${command}\``;
}

/**
 * Avoids the usual hint, `--from-beginning`. After a restore, starting again from the beginning would repeat what the
 * subscriber has done.
 */
function checkpointHint({ reason, checkpoint }: RingfoldError['details']): string {
  if (checkpoint !== undefined) return printable(`write this into the checkpoint file: ${checkpoint}`);
  return reason === 'otherCluster' ? 'to continue from now, delete the checkpoint' : '';
}
