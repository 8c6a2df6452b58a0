import { PassThrough, Readable } from 'node:stream';
import { loadModel } from '../../src/adapters/model-file.js';
import { type RunParts, runCommandLine } from '../../src/cli/run.js';
import type { AdminClient } from '../../src/client/admin-types.js';
import type { ConnectOptions } from '../../src/client/types.js';
import { schemaScript } from '../../src/engines/postgres/schema.js';
import type { Terminal } from '../../src/tools/terminal/terminal.js';
import { FakeClient } from './fake-client.js';

export interface CommandLineOptions {
  client?: FakeClient;
  /** Connecting fails with this. */
  connectError?: Error;
  /** What answers at a control port. */
  adminAt?: (address: string) => AdminClient;
  stdin?: string | Buffer;
  /** In place of `stdin`, for keys that are pressed while the command runs. */
  keyboard?: Terminal['stdin'];
  /** Everything is a terminal, of this width. */
  columns?: number;
  environment?: Record<string, string>;
  interrupted?: AbortSignal;
  outputFailed?: AbortSignal;
  /** Gets both outputs while the command runs. */
  onOutput?: (text: string) => void;
  /** Real connections, in place of `client` and `adminAt`. */
  connect?: RunParts['connect'];
  connectAdmin?: RunParts['connectAdmin'];
  startNode?: RunParts['startNode'];
  recover?: RunParts['recover'];
  launchNode?: RunParts['launchNode'];
  areFree?: RunParts['areFree'];
}

export interface CommandLineResult {
  exitCode: number;
  stdout: string;
  /** Of a command that writes no text. */
  stdoutBytes: Buffer;
  stderr: string;
  client: FakeClient;
  /** The address that the command connected to. */
  address?: string;
  /** How it connected, to data ports and to control ports, in order. */
  connections: ConnectOptions[];
}

/** Runs a command line against a fake client, in this process: `run(['get', 'alice'])`. */
export async function run(
  words: readonly string[],
  options: CommandLineOptions = {},
): Promise<CommandLineResult> {
  const client = options.client ?? new FakeClient();
  const stdout = new CapturedStream(options.columns);
  const stderr = new CapturedStream(options.columns);
  for (const stream of [stdout, stderr]) stream.on('data', (chunk) => options.onOutput?.(String(chunk)));
  const never = new AbortController().signal;
  const ctrlC = new AbortController();
  const terminal: Terminal = {
    stdin: Object.assign(options.keyboard ?? Readable.from([Buffer.from(options.stdin ?? '')]), {
      isTTY: options.columns !== undefined,
    }),
    stdout,
    stderr,
    environment: options.environment ?? {},
    interrupted: options.interrupted ?? ctrlC.signal,
    interrupt: () => ctrlC.abort(),
    outputFailed: options.outputFailed ?? never,
    // The clock stands still, so that a busy machine adds no line of progress to the output.
    monotonicMs: () => 0,
  };
  let address: string | undefined;
  const connections: ConnectOptions[] = [];
  const parts: RunParts = {
    version: '1.2.3',
    connect: (connectOptions) => {
      if (options.connectError !== undefined) throw options.connectError;
      address = connectOptions.address;
      connections.push(connectOptions);
      return options.connect?.(connectOptions) ?? client;
    },
    connectAdmin: (connectOptions) => {
      connections.push(connectOptions);
      if (options.connectAdmin !== undefined) return options.connectAdmin(connectOptions);
      if (options.adminAt === undefined) throw new Error('not in this test');
      return options.adminAt(connectOptions.address!);
    },
    startNode: options.startNode ?? (() => Promise.reject(new Error('not in this test'))),
    startWatchedNode: async (config) =>
      (await import('../../src/wiring/watched-node.js')).startWatchedNode(config),
    loadModel,
    loadSegmentCheck: async () =>
      (await import('../../src/features/segments/model-compatibility.js')).failureUnder,
    lowerPriority: () => {},
    setV8Flag: () => {},
    postgresSchema: async (name, isForCitus) => schemaScript(name, isForCitus),
    recover: options.recover ?? (() => Promise.reject(new Error('not in this test'))),
    launchNode: options.launchNode ?? (() => Promise.reject(new Error('not in this test'))),
    areFree: options.areFree ?? (async () => true),
    terminal,
  };
  const exitCode = await runCommandLine(parts, ['node', 'ringfold', ...words]);
  return {
    exitCode,
    stdout: stdout.text,
    stdoutBytes: stdout.bytes,
    stderr: stderr.text,
    client,
    address,
    connections,
  };
}

class CapturedStream extends PassThrough {
  readonly isTTY: boolean;
  readonly columns: number | undefined;
  private readonly chunks: Buffer[] = [];

  constructor(columns: number | undefined) {
    super();
    this.isTTY = columns !== undefined;
    this.columns = columns;
    this.on('data', (chunk) => {
      this.chunks.push(Buffer.from(chunk));
    });
  }

  get bytes(): Buffer {
    return Buffer.concat(this.chunks);
  }

  get text(): string {
    return this.bytes.toString();
  }
}
