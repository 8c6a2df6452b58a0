import type { Colors } from 'picocolors/types.js';
import type { CallOptions, Client, ConnectOptions } from '../../client/types.js';
import type { LineWriter } from './line-writer.js';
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
  /** Remarks beside the results, to stderr. */
  readonly notes: LineWriter;
  /** How wide the window is, to cut long lines to; undefined when stdout is no terminal and nothing is cut. */
  readonly columnsMax: number | undefined;
  /** For every request: it ends with the command, and in the time the user allows. */
  readonly callOptions: CallOptions;
  /** How to connect to a node at an address. @throws INVALID_ARGUMENT for files that cannot be read */
  connectOptions(address: string): Promise<ConnectOptions>;
  /** Connects, works, and lets go of the connection however it ends. */
  withClient<Result>(work: (client: Client) => Promise<Result>): Promise<Result>;
}

/** The options that every command understands. */
export interface Settings {
  /** `host:port` of the node. */
  address: string;
  isAddressTyped: boolean;
  tlsFiles: TlsFiles;
  json: boolean;
  verbose: boolean;
  /** Undefined: what the command thinks right. */
  deadlineMs: number | undefined;
  colours: boolean;
}

/** Files in PEM. A field is undefined if its option was not given. */
export interface TlsFiles {
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}
