/** `ringfold start --watch`. The node restarts inside this process, so the last good model stays in memory. */

import type { OpenDataDirectory } from '../adapters/data-directory/open-data-directory.js';
import { openMemoryStorage } from '../adapters/memory/memory-store.js';
import { addPreviousModel, loadModel } from '../adapters/model-file.js';
import { pinoLogger } from '../adapters/pino-logger.js';
import { WatchedFiles } from '../adapters/watched-files.js';
import type { ModelReload, WatchedNode } from '../cli/program-dependencies.js';
import type { Config } from '../config.js';
import { RingfoldError } from '../core/errors.js';
import { declarationOf } from '../core/model/declare-model.js';
import type { Model } from '../core/model/model.js';
import { modelChanges } from '../core/model/model-changes.js';
import { outlineOf } from '../core/model/model-outline.js';
import { BUILT_IN_MODEL } from '../core/model/rollout.js';
import { formatHostPort, parseHostPort } from '../lib/network/host-port.js';
import { runNode } from './run-node.js';
import type { RunningNode } from './running-node.js';

/** Starts a node that can follow its model files. It throws like `startNode`. */
export async function startWatchedNode(given: Config): Promise<WatchedNode> {
  const config = { ...given, rebuildsViews: true };
  const logger = pinoLogger({ level: config.logLevel, format: config.logFormat });
  const previousFiles = config.previousModel.filter((path) => path !== BUILT_IN_MODEL);
  const files = new WatchedFiles([...config.model, ...previousFiles]);
  const load = () =>
    files.reload(async () => addPreviousModel(await loadModel(config.model), config.previousModel));
  const openMemory = lastingMemory();
  let model = await load();
  let node = await runNode(config, model, logger, openMemory);
  const samePorts = { ...config, ...withPortsOf(node, config), acceptChange: [] };

  async function restart(next: Model, changedFiles: readonly string[]): Promise<ModelReload> {
    const changes = modelChanges(outlineOf(model), outlineOf(next));
    await node.stop();
    try {
      // Whoever edits the model has not forgotten it, so it may lose guards.
      const kept = declarationOf(next).guards;
      const droppedGuards = declarationOf(model).guards.filter((id) => !kept.includes(id));
      node = await runNode({ ...samePorts, acceptChange: droppedGuards }, next, logger, openMemory);
    } catch (thrown) {
      node = await runNode(samePorts, model, logger, openMemory);
      return { failure: RingfoldError.from(thrown) };
    }
    model = next;
    return { changes, staleFiles: changedFiles.filter((path) => files.mayBeStale(path)) };
  }

  async function* reloads(stopped: AbortSignal): AsyncGenerator<ModelReload> {
    const ended = new AbortController();
    const signal = AbortSignal.any([stopped, ended.signal]);
    try {
      for (let change = files.nextChange(signal); ;) {
        const changedFiles = await Promise.race([change, node.stopped]);
        if (changedFiles === undefined || stopped.aborted) return;
        const loading = load().catch((thrown: unknown) => RingfoldError.from(thrown));
        change = files.nextChange(signal);
        // Stop waiting at the next change of a file, because a model file may await something that never happens.
        const next = await Promise.race([loading, change.then(() => undefined), node.stopped]);
        if (next instanceof RingfoldError) yield { failure: next };
        else if (next !== undefined) yield await restart(next, changedFiles);
      }
    } finally {
      ended.abort();
    }
  }

  return {
    get node() {
      return node;
    },
    reloads,
  };
}

/**
 * Returns a function that always opens the same storage in memory, so that an ephemeral node's data survives reloads.
 */
function lastingMemory(): () => Promise<OpenDataDirectory> {
  let memory: OpenDataDirectory | undefined;
  return async () => {
    memory = memory === undefined ? await openMemoryStorage() : { ...memory, storage: await memory.reopen() };
    return memory;
  };
}

/** Pins the configuration to the ports that the node has bound, so that a restart keeps those that the system chose. */
function withPortsOf(node: RunningNode, config: Config): Config {
  const pinned = (given: string, bound: string | undefined) => {
    if (bound === undefined) return 'off';
    if (bound === '') return given;
    const port = Number(bound.slice(bound.lastIndexOf(':') + 1));
    return formatHostPort({ ...parseHostPort(given || config.listen)!, port });
  };
  return {
    ...config,
    listen: pinned(config.listen, node.address),
    controlListen: pinned(config.controlListen, node.controlAddress),
    peerListen: pinned(config.peerListen, node.peerAddress),
    gossipListen: pinned(config.gossipListen, node.gossipAddress),
    metricsListen: pinned(config.metricsListen, node.metricsAddress),
    httpListen: pinned(config.httpListen, node.httpUrl),
    controlHttpListen: pinned(config.controlHttpListen || config.controlListen, node.controlHttpUrl),
    trackingListen: pinned(config.trackingListen, node.trackingUrl),
  };
}
