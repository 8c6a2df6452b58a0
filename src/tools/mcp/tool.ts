import { z } from 'zod';
import type { CallOptions, Client } from '../../client/types.js';

/** Items on one page of `ringfold mcp`. Past this limit, the answer names the next page. */
export const PAGE_ITEMS_MAX = 20;
/**
 * Characters of one item on a page of `ringfold mcp`. Past this limit, its lists are shortened, or it is marked as
 * too large.
 */
export const ITEM_LENGTH_MAX = 1500;
/**
 * Characters of a state or an explanation in `ringfold mcp`. Past this limit, its lists are shortened, or it is marked
 * as too large.
 */
export const STATE_LENGTH_MAX = 12_000;
/** Pages of a timeline or a list in `ringfold mcp`. Past this limit, the call is refused; use `ringfold export`. */
const PAGES_MAX = 100;

export const pageNumber = z.int().min(1).max(PAGES_MAX).default(1);

export interface Answer {
  /** Everything that a customer or a browser may have written, ids and names of fields included. */
  readonly untrusted?: unknown;
  readonly [field: string]: unknown;
}

export interface Tool<Input extends z.ZodObject = z.ZodObject> {
  readonly description: string;
  readonly input: Input;
  run(client: Client, input: z.output<Input>, options: CallOptions): Promise<Answer>;
}

/** Infers the type of the tool's input. */
export function tool<Input extends z.ZodObject>(definition: Tool<Input>): Tool {
  return definition;
}

/** Returns one page of the items, and the number of the next page if there is one. */
export async function pageOf<Item>(
  all: Iterable<Item> | AsyncIterable<Item>,
  page: number,
): Promise<{ items: Item[]; nextPage?: number }> {
  const items: Item[] = [];
  let toSkip = (page - 1) * PAGE_ITEMS_MAX;
  for await (const item of all) {
    if (items.length === PAGE_ITEMS_MAX) return { items, nextPage: page + 1 };
    if (toSkip-- <= 0) items.push(item);
  }
  return { items };
}
