/**
 * What `ringfold cluster` remembers between runs. Each node has a subdirectory, with two small files beside its store.
 * They lie inside it, so that deleting the subdirectory forgets the node completely.
 */

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectoryDurably } from '../../lib/system/directories.js';
import { fileError } from '../../tools/input/text-file.js';

interface NodePlace {
  readonly dataDirectory: string;
}

/** A node writes this file at its first start. */
const STORE_FILE = 'ringfold.json';
/** Holds the node's id, once it has joined the cluster. */
const MEMBER_FILE = 'member';
const REMOVED_FILE = 'removed';

/** Returns the numbers of the subdirectories, also those of removed nodes. */
export function nodeNumbersIn(directory: string): number[] {
  try {
    return readdirSync(directory, { withFileTypes: true })
      .filter((entry) => !entry.isFile())
      .flatMap(({ name }) => /^node-([1-9]\d{0,2})$/.exec(name)?.[1] ?? [])
      .map(Number);
  } catch (thrown) {
    if (!existsSync(directory)) return [];
    throw fileError(directory, thrown);
  }
}

export async function makeDirectory(path: string): Promise<void> {
  try {
    await makeDirectoryDurably(path);
  } catch (thrown) {
    throw fileError(path, thrown);
  }
}

export function hasStore({ dataDirectory }: NodePlace): boolean {
  return existsSync(join(dataDirectory, STORE_FILE));
}

export function memberIdOf({ dataDirectory }: NodePlace): string | undefined {
  try {
    return readFileSync(join(dataDirectory, MEMBER_FILE), 'utf8') || undefined;
  } catch {
    return undefined;
  }
}

export function markMember(place: NodePlace, nodeId: string): void {
  // A node without a store gets a new id at each start.
  if (hasStore(place) && memberIdOf(place) !== nodeId) mark(place, MEMBER_FILE, nodeId);
}

export function isRemoved({ dataDirectory }: NodePlace): boolean {
  return existsSync(join(dataDirectory, REMOVED_FILE));
}

export function markRemoved(place: NodePlace): void {
  mark(place, REMOVED_FILE, '');
}

function mark({ dataDirectory }: NodePlace, name: string, text: string): void {
  try {
    writeFileSync(join(dataDirectory, name), text);
  } catch {
    // A full disk must not stop the cluster. The next run learns the same fact from the nodes.
  }
}
