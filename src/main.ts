#!/usr/bin/env node
/** The `ringfold` command. It connects the command line to the client and the node. */
import { constants, setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { processLauncher } from './cli/local-cluster/launch-process.js';
import { areFree, connectOrFailFast } from './cli/probe-port.js';
import { runCommandLine } from './cli/run.js';
import { SOFTWARE_VERSION } from './wiring/software-version.js';

/** Time for pending output to be written. */
const END_MS_MAX = 500;

const launchNode = processLauncher(fileURLToPath(import.meta.url));

/** V8 accepts several spellings of a flag. Node.js refuses these flags in NODE_OPTIONS. */
function nameOfFlag(flag: string): string {
  return flag.replaceAll('_', '-').replace(/^--?(no-?)?|=.*/g, '');
}

async function loopGuards() {
  const guards = await import('./wiring/loop-guards.js');
  guards.allowWatchdog();
  return guards;
}

// Client, node and recovery are loaded lazily: loading all three takes longer than most commands run.
process.exitCode = await runCommandLine(
  {
    version: SOFTWARE_VERSION,
    connect: connectOrFailFast(async (options) => (await import('./client/connect.js')).connect(options)),
    connectAdmin: connectOrFailFast(async (options) =>
      (await import('./client/connect.js')).connectAdmin(options),
    ),
    startNode: async (config) => {
      await loopGuards();
      return (await import('./embedded.js')).startNode(config);
    },
    startWatchedNode: async (config) => {
      await loopGuards();
      return (await import('./wiring/watched-node.js')).startWatchedNode(config);
    },
    loadModel: async (files) => {
      const model = await (await import('./adapters/model-file.js')).loadModel(files);
      return (await loopGuards()).guardedModel(model);
    },
    loadSegmentCheck: async () => (await import('./features/segments/model-compatibility.js')).failureUnder,
    lowerPriority: () => setPriority(constants.priority.PRIORITY_LOW),
    setV8Flag: (flag) => {
      if (process.execArgv.map(nameOfFlag).includes(nameOfFlag(flag))) return;
      process.getBuiltinModule('node:v8').setFlagsFromString(flag);
    },
    recover: async (options) => (await import('./wiring/recovery.js')).recover(options),
    postgresSchema: async (name, isForCitus) =>
      (await import('./engines/postgres/schema.js')).schemaScript(name, isForCitus),
    launchNode,
    areFree,
  },
  process.argv,
);
// Force the exit after a moment, because a model file or its imports may have left a timer or a connection open.
setTimeout(() => process.exit(), END_MS_MAX).unref();
