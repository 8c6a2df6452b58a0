/**
 * A session is what a command or tool gets to work with: its output, its signal and its client. Results go to stdout,
 * and notes to stderr. Writers wait for a slow reader, so memory stays bounded. Except in `exactLine`, they also escape
 * control characters, so that customers' data cannot control the terminal.
 */

import type { Colors } from 'picocolors/types.js';
import type { CallOptions, Client, ConnectOptions } from '../../client/types.js';
import type { LineWriter } from './line-writer.js';
import type { NoteWriter } from './note-writer.js';
import type { Terminal } from './terminal.js';

/** What a command works with while it runs. */
export interface Session {
  readonly settings: Settings;
  readonly terminal: Terminal;
  readonly colours: Colors;
  /** Aborted when the command is to end early, for whatever reason. */
  readonly stopped: AbortSignal;
  /** Results, to stdout. */
  readonly out: LineWriter;
  /** Remarks beside the results, to stderr. With `--json`, they are held until the command ends. */
  readonly notes: NoteWriter;
  /** The terminal's width, for truncating long lines. Undefined if stdout is not a terminal. */
  readonly columnsMax: number | undefined;
  /** Options for every request: the command's signal and the user's deadline. */
  readonly callOptions: CallOptions;
  /** How to connect to a node at an address. @throws INVALID_ARGUMENT for files that cannot be read */
  connectOptions(address: string): Promise<ConnectOptions>;
  /** Runs `work` with a client, and closes the client afterwards. */
  withClient<Result>(work: (client: Client) => Promise<Result>): Promise<Result>;
}

/** The options that every command understands. */
export interface Settings {
  /** `host:port` of the node. */
  address: string;
  tlsFiles: TlsFiles;
  json: boolean;
  verbose: boolean;
  /** Undefined: the command's own default. */
  deadlineMs: number | undefined;
  colours: boolean;
}

/** Files in PEM. A field is undefined if its option was not given. */
export interface TlsFiles {
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}
