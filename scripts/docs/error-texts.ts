import type { ErrorCode } from '../../src/core/errors.js';

interface ErrorText {
  /** A marker in docs/reference/errors.md. */
  readonly region: 'request' | 'refused' | 'temporary' | 'storage' | 'start' | 'other';
  readonly meaning: string;
  readonly remedy: string;
}

/** A new error code does not compile until it is described here. The texts are kept out of src so that no client ships them. */
export const ERROR_TEXTS: Readonly<Record<ErrorCode, ErrorText>> = {
  INVALID_ARGUMENT: {
    region: 'request',
    meaning: 'An argument is missing, malformed or out of range.',
    remedy: 'Correct the argument that the message names.',
  },
  REQUEST_TOO_LARGE: {
    region: 'request',
    meaning: 'The request exceeds a [limit](limits.md).',
    remedy: 'Send less at once. `appendMany` and `getMany` split their items for you.',
  },
  UNKNOWN_AGGREGATE: {
    region: 'request',
    meaning: "The node's model has no such aggregate.",
    remedy: 'Correct the name, or start the node with the right `--model`.',
  },
  UNKNOWN_EVENT: {
    region: 'request',
    meaning: 'The aggregate has no such event type.',
    remedy: 'Correct the type or the aggregate, or start the node with the right `--model`.',
  },
  INVALID_EVENT: {
    region: 'request',
    meaning:
      'The data or metadata does not match the schema, or is [not valid JSON](client.md#what-an-event-may-hold).',
    remedy: 'Correct the value at `details.path`. `details.reason` says what is wrong.',
  },
  INVALID_CHECKPOINT: {
    region: 'request',
    meaning:
      'The checkpoint is damaged, belongs to another cluster, lies behind truncated events, or is newer than the backup or copy that the store was restored from.',
    remedy:
      'After a [restore](client.md#after-a-restore) or a [truncation](client.md#after-a-truncation), use `details.checkpoint`. Otherwise start from now or from the beginning.',
  },
  INVALID_SESSION_TOKEN: {
    region: 'request',
    meaning: 'The session token is damaged, belongs to another cluster, or dates from before a restore.',
    remedy: 'Leave the token out, or start a new session.',
  },
  UNAUTHENTICATED: {
    region: 'refused',
    meaning:
      'The token is missing, wrong, expired or revoked, or the node [has no accounts](access.md#without-accounts). For a backup, S3 has no valid credentials.',
    remedy: 'Connect with a valid [token](access.md). For S3, check the `AWS_*` variables.',
  },
  PERMISSION_DENIED: {
    region: 'refused',
    meaning: 'The account, or the S3 user, lacks the right that the message names.',
    remedy: 'Ask an operator to grant it.',
  },
  REVISION_CONFLICT: {
    region: 'refused',
    meaning:
      'The stream is not at the expected revision, or the [value](client.md#values) is not at the expected version. See `details.actualRevision` or `details.actualVersion`.',
    remedy: 'Read again, decide again, then write with the new revision or version.',
  },
  APPEND_ID_REUSED: {
    region: 'refused',
    meaning: 'The customer already has an append with this id but different events.',
    remedy: 'Use a new id for new events. For an import, see [changed data](import.md#changed-data).',
  },
  KEY_TAKEN: {
    region: 'refused',
    meaning:
      'Another customer has a key that this write would add to the [unique index](models.md#unique-keys) `details.index`. Nothing was stored.',
    remedy:
      'Choose another value. Callers that may search the index also get `details.key`, as JSON, and `details.holder`.',
  },
  REVISION_NOT_REACHED: {
    region: 'refused',
    meaning: 'The stream has not reached the requested revision. It ends at `details.actualRevision`.',
    remedy: 'Ask for an earlier revision.',
  },
  CUSTOMER_REMOVED: {
    region: 'refused',
    meaning:
      'The stream, or its oldest events, were removed while you were reading. Over HTTP, a lookup of a removed customer also returns this code. So does a [guarded write](people.md#removal).',
    remedy: 'If a read was interrupted, start it again. After a guarded write, call `identify` again.',
  },
  FOLD_FAILED: {
    region: 'refused',
    meaning:
      "The model failed on the event at `details.revision`, the state exceeds its [size limit](limits.md), a projection's `merge` failed, or [a view has stopped or left a customer out](models.md#when-a-view-fails).",
    remedy: '[Correct the fold or the event](../guides/mend-a-stream.md). The events are intact.',
  },
  MODEL_OUTDATED: {
    region: 'refused',
    meaning: "The node's model does not know a stored event type or its version.",
    remedy: 'Start the node with the newer model.',
  },
  RULE_REFUSED: {
    region: 'refused',
    meaning:
      'The [rule](intake.md#rules) of `details.eventType` does not allow the event in the current state. Nothing was stored.',
    remedy: 'Act on `details.reason`, which only callers that may read the whole state receive.',
  },
  RULE_FAILED: {
    region: 'refused',
    meaning:
      'The rule of `details.eventType` [could not decide](intake.md#when-a-rule-fails). Nothing was stored.',
    remedy: 'Correct the model.',
  },
  STAGE_FAILED: {
    region: 'refused',
    meaning:
      'The [stage](intake.md#when-a-stage-fails) named in `details.stage` failed on an event. Nothing was stored.',
    remedy: 'Correct the event or the stage.',
  },
  STAGE_UNAVAILABLE: {
    region: 'temporary',
    meaning:
      'The stage named in `details.stage` timed out, or a service that it calls failed. Nothing was stored.',
    remedy: 'Repair the service, then append again.',
  },
  RESOURCE_EXHAUSTED: {
    region: 'temporary',
    meaning:
      'A queue is full, or the node has run out of [memory for requests](limits.md#running-a-node-under-load). A write was not done. A read or subscription may end midway, and the clients resume it.',
    remedy: 'If it persists, send less, read answers sooner, or add nodes.',
  },
  UNAVAILABLE: {
    region: 'temporary',
    meaning:
      'No node answers, or the node is starting, stopping, recovering or cannot reach PostgreSQL. The [outcome of a write may be unknown](#unknown-outcomes). For a query, the index or projection may still be being built.',
    remedy: 'Check that the node is running and reachable. Run `ringfold status`.',
  },
  NOT_OWNER: {
    region: 'temporary',
    meaning: 'Another node owns the customer. Nothing was done.',
    remedy: 'Ask the node at `details.ownerAddress`, if the error has one.',
  },
  STORAGE_FULL: {
    region: 'temporary',
    meaning:
      'The disk of the node or of PostgreSQL is full, or the node cannot open more files. Reads still work. The [outcome of a write may be unknown](#unknown-outcomes). A command that writes files also reports its own full disk this way.',
    remedy: 'Free some space, or raise the limit on open files. The node recovers by itself.',
  },
  DEADLINE_EXCEEDED: {
    region: 'temporary',
    meaning: 'No answer arrived in time. The [outcome of a write may be unknown](#unknown-outcomes).',
    remedy: 'Allow more time with `deadlineMs` or `--deadline`.',
  },
  CANCELLED: {
    region: 'temporary',
    meaning: 'Your `signal` was aborted. Its reason is in `cause`.',
    remedy: 'If you cancelled a write, its [outcome may be unknown](#unknown-outcomes).',
  },
  STORAGE_DAMAGED: {
    region: 'storage',
    meaning: 'Stored data fails its integrity checks and is not served.',
    remedy:
      'Follow [Recovery](recovery.md), whose steps differ for a single node and a cluster. If a backup is damaged, use another one.',
  },
  STORAGE_FAILED: {
    region: 'storage',
    meaning:
      'A read or write failed on the disk; after a failed write, the node stops writing. For a backup, S3 kept failing.',
    remedy:
      'Check the disk and the system log. After a failed write, the store needs [recovery](operations.md#disk-errors). For S3, follow the message.',
  },
  INVALID_CONFIGURATION: {
    region: 'start',
    meaning:
      'An option is wrong, an address cannot be used, or the port does not belong to a Ringfold node. On PostgreSQL, the login, the rights or the schema may be wrong.',
    remedy: 'Correct the setting that the message names.',
  },
  INVALID_MODEL: {
    region: 'start',
    meaning: 'A [model file](models.md) cannot be loaded or is inconsistent.',
    remedy: 'Correct the model.',
  },
  DATA_DIRECTORY_IN_USE: {
    region: 'start',
    meaning:
      'Another process is using the data directory or backup directory. In a cluster, this directory may be a copy of one that is in use.',
    remedy: 'Stop that process, or use another directory.',
  },
  DATA_DIRECTORY_UNSUPPORTED: {
    region: 'start',
    meaning: 'The directory has an unsupported format, or is not a data directory.',
    remedy: 'Check the path, or use the version of Ringfold that wrote it.',
  },
  ADDRESS_IN_USE: {
    region: 'start',
    meaning: 'The port is taken.',
    remedy: 'Stop the program that uses it, or choose another port.',
  },
  NODE_REMOVED: {
    region: 'start',
    meaning: 'The cluster has removed this node.',
    remedy: 'Delete its data directory. To add it again as a new node, start it with `--join`.',
  },
  CLOSED: {
    region: 'other',
    meaning: 'You have closed the client or the embedded node.',
    remedy: 'Connect again.',
  },
  INTERNAL: {
    region: 'other',
    meaning: 'Ringfold has a bug.',
    remedy: "Report it with the message and the node's log.",
  },
};
