/** A condition reveals whatever it compares, so a caller may use only conditions on data that it may read. */
import { withoutFoldDetails } from '../../api/masks.js';
import { ALL } from '../../core/access/account.js';
import { type Caller, CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import type { ValuePath } from '../../core/model/json-value.js';
import { eventMask, type MaskPath, pathsWithin } from '../../core/model/mask.js';
import type { Model } from '../../core/model/model.js';
import { pathText } from '../../core/model/path-text.js';
import { SALE_EVENTS } from '../../core/shop/sales/report.js';
import type { Viewed } from '../../core/shop/segments.js';
import type { Fit } from './model-compatibility.js';
import { unfitPartsOf, workingPartsOf } from './partial-predicate.js';
import { asksIfKnown, type LeafPredicate, leavesOf, type Predicate } from './predicate.js';

const AMOUNT_PATHS = [['total'], ['amount']];

/**
 * Returns the error for a caller who may not use the predicate.
 * @param predicate an error if this node's model cannot read the condition, which may then name anything
 */
export function refusalOf(
  viewer: Caller | undefined,
  predicate: Predicate | RingfoldError,
): RingfoldError | undefined {
  if (viewer === undefined || viewer.seesAllOf(ALL)) return undefined;
  if (predicate instanceof RingfoldError) return viewer.lacks("--read '*' --unmasked");
  if (asksIfKnown(predicate) && !viewer.has('read', CUSTOMER)) return viewer.lacks(`--read ${CUSTOMER}`);
  for (const leaf of leavesOf(predicate)) {
    const { type } = leaf.aggregate;
    if (!viewer.has('read', type)) return viewer.lacks(`--read ${type}`);
    const path = viewer.rights.masked ? maskedPathOf(leaf) : undefined;
    if (path === undefined) continue;
    const message = `the condition compares ${pathText(path)}, which is masked for account '${viewer.name}'`;
    return new RingfoldError('PERMISSION_DENIED', message, {
      details: { account: viewer.name, right: '--unmasked' },
    });
  }
  return undefined;
}

/** Whether a person's segments cover this one for the caller. Omitting a failed one would say that the person is not in it. */
export function isAnsweredTo(viewer: Caller | undefined, { parsed, partial }: Fit): boolean {
  if (!(parsed instanceof RingfoldError)) return !refusalOf(viewer, parsed);
  return (
    workingPartsOf(partial).every((part) => !refusalOf(viewer, part)) &&
    unfitPartsOf(partial).every(({ aggregateType }) => viewer?.has('read', aggregateType) ?? true)
  );
}

/** False if the membership may reveal a masked value. The model cannot say whether a field that it has lost was masked. */
export function seesRecordedMembership(viewer: Caller | undefined, { partial }: Fit, model: Model): boolean {
  if (!viewer?.rights.masked) return true;
  return unfitPartsOf(partial).every(({ aggregateType }) =>
    model.aggregates.some(({ type, masks }) => type === aggregateType && masks === undefined),
  );
}

function maskedPathOf(leaf: LeafPredicate): ValuePath | undefined {
  const { masks } = leaf.aggregate;
  if (masks === undefined) return undefined;
  // The data of an event without a mask is hidden entirely.
  const hiddenIn = (type: string) => eventMask(masks, type) ?? [[]];
  if (leaf.kind === 'netSales') {
    const hidden = SALE_EVENTS.filter((type) => leaf.aggregate.eventVersions.has(type)).flatMap(hiddenIn);
    return AMOUNT_PATHS.find((path) => touches(path, hidden));
  }
  if (leaf.kind !== 'did') return touches(leaf.path, masks.state) ? leaf.path : undefined;
  const paths = [...leaf.where.map(({ path }) => path), ...(leaf.sum ? [leaf.sum] : [])];
  return paths.find((path) => touches(path, hiddenIn(leaf.type)));
}

/** Whether the value at the path is masked, or has a masked part. */
function touches(path: ValuePath, masks: readonly MaskPath[]): boolean {
  // A path passes through lists without naming an index, which a `*` of a mask may stand for.
  const inItems = (paths: readonly MaskPath[]) => [
    ...paths,
    ...paths.filter(([first]) => first === '*').map((one) => one.slice(1)),
  ];
  return path.reduce((paths, field) => pathsWithin(inItems(paths), field), masks).length > 0;
}

/** Hides the details of a fold's failure from a masked caller, because they may quote masked data. */
export async function withoutDetails<Result>(
  { viewer }: Viewed,
  run: () => Promise<Result>,
): Promise<Result> {
  return viewer?.rights.masked ? await withoutFoldDetails(run) : await run();
}
