import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writeHeapSnapshot } from 'node:v8';

/** V8's format. `nodes` and `edges` are flat arrays of records, and an object's edges follow those of the one before. */
interface Snapshot {
  snapshot: {
    meta: { node_fields: string[]; node_types: [string[]]; edge_fields: string[]; edge_types: [string[]] };
  };
  nodes: number[];
  edges: number[];
  strings: string[];
}

/** Code and the shapes of objects grow as V8 optimizes. */
const SKIPPED_TYPES = new Set(['code', 'object shape']);
/** These lead to the test runner. */
const SKIPPED_NAMES =
  /^system \/ (NativeContext|Map|FeedbackCell|JSProxy|CallSiteInfo)|^(Module|BuiltinModule|ModuleWrap|Timeout|process|HeapCensus|Vitest\w+)$/;
/** Vitest gives each module of the tests variables that lead to the test runner. */
const SKIPPED_FIELDS = /^__(proto__|vi)/;
/** Their memory counts for the field that holds them. Minified libraries have names of one or two letters. */
const CONTAINERS =
  /^(Object|Array|Map|Set|WeakMap|Promise|Buffer|\w*Array|ArrayBuffer|ChurningMap|Queue|\w\w?|system .*)$/;

export interface HeapShare {
  /** Objects and functions, without strings, numbers and V8's own structures. */
  objects: number;
  bytes: number;
}

/** It has a name of its own, so that a later census can leave it out. */
class HeapCensus extends Map<string, HeapShare> {}

/**
 * Measures all that the instances of the `roots` classes keep alive, also through private fields, closures, listeners
 * and pending promises. Each object counts for the nearest field of a class, such as `Consumers.groups`.
 * @param ignored classes and fields that the search does not enter
 */
export function heapByField(roots: readonly string[], ignored: readonly string[]): Map<string, HeapShare> {
  const { snapshot, nodes, edges, strings } = takeSnapshot();
  const { node_fields: nodeFields, edge_fields: edgeFields, node_types, edge_types } = snapshot.meta;
  const [type, name, size, edgeCount] = ['type', 'name', 'self_size', 'edge_count'].map((field) => {
    const offset = nodeFields.indexOf(field);
    return (node: number) => nodes[node + offset]!;
  }) as [Field, Field, Field, Field];
  const typeOf = (node: number) => node_types[0][type(node)]!;
  const classOf = (node: number) => (typeOf(node) === 'object' ? strings[name(node)]! : 'Object');

  const firstEdges = new Uint32Array(nodes.length / nodeFields.length);
  /** The objects that were reached, in that order, each with the field that it counts for. */
  const reached = new Map<number, string>();
  for (let node = 0, edge = 0; node < nodes.length; node += nodeFields.length) {
    firstEdges[node / nodeFields.length] = edge;
    edge += edgeCount(node) * edgeFields.length;
    if (roots.includes(classOf(node))) reached.set(node, classOf(node));
  }

  // V8's own structures also lead to the value of a field, without its name.
  const ignoredValues = new Set<number>();
  for (let edge = 0; edge < edges.length; edge += edgeFields.length)
    if (edge_types[0][edges[edge]!] === 'property' && ignored.includes(strings[edges[edge + 1]!]!))
      ignoredValues.add(edges[edge + 2]!);

  const shares = new HeapCensus();
  for (const [node, field] of reached) {
    const { objects = 0, bytes = 0 } = shares.get(field) ?? {};
    const isObject = typeOf(node) === 'object' || typeOf(node) === 'closure';
    shares.set(field, { objects: objects + Number(isObject), bytes: bytes + size(node) });
    const owner = CONTAINERS.test(classOf(node)) ? undefined : classOf(node);
    const first = firstEdges[node / nodeFields.length]!;
    for (let at = 0; at < edgeCount(node); at++) {
      const edge = first + at * edgeFields.length;
      const [kind, target] = [edge_types[0][edges[edge]!], edges[edge + 2]!];
      if (kind === 'weak' || reached.has(target) || SKIPPED_TYPES.has(typeOf(target))) continue;
      if (SKIPPED_NAMES.test(strings[name(target)]!) || ignored.includes(classOf(target))) continue;
      const label = kind === 'element' || kind === 'hidden' ? 'items' : strings[edges[edge + 1]!]!;
      if (SKIPPED_FIELDS.test(label) || ignoredValues.has(target)) continue;
      reached.set(target, owner === undefined ? field : `${owner}.${label}`);
    }
  }
  return shares;
}

/** It is synchronous, because simulated time would run on during a wait. */
function takeSnapshot(): Snapshot {
  const directory = mkdtempSync(join(tmpdir(), 'ringfold-heap-'));
  try {
    return JSON.parse(readFileSync(writeHeapSnapshot(join(directory, 'heap.json')), 'latin1'));
  } finally {
    rmSync(directory, { recursive: true });
  }
}

type Field = (node: number) => number;
