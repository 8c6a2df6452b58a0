/** A condition reveals whatever it compares, so a caller may use only conditions on data that it may read. */
import { withoutFoldDetails } from '../../api/masks.js';
import { ALL } from '../../core/access/account.js';
import { type Caller, CUSTOMER } from '../../core/access/caller.js';
import { RingfoldError } from '../../core/errors.js';
import type { ValuePath } from '../../core/model/json-value.js';
import { eventMask, type MaskPath, masksOf, pathsWithin } from '../../core/model/mask.js';
import { pathText } from '../../core/model/path-text.js';
import { isBuiltInActivity } from '../../core/shop/activity.js';
import { isComparable, touchesLastData } from '../../core/shop/activity-masks.js';
import { SALE_EVENTS } from '../../core/shop/sales/report.js';
import type { Viewed } from '../../core/shop/segments.js';
import type { Fit } from './model-compatibility.js';
import { unfitPartsOf, workingPartsOf } from './partial-predicate.js';
import { asksIfKnown, isNumeric, type LeafPredicate, leavesOf, type Predicate } from './predicate.js';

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
    const reason = leaf.aggregate.masks === undefined ? `, because aggregate '${type}' has no mask` : '';
    const message = `the condition compares ${pathText(path)}, which is masked for account '${viewer.name}'${reason}`;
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
export function seesRecordedMembership(viewer: Caller | undefined, { partial }: Fit): boolean {
  return !viewer?.rights.masked || unfitPartsOf(partial).length === 0;
}

function maskedPathOf(leaf: LeafPredicate): ValuePath | undefined {
  const { aggregate } = leaf;
  const masks = masksOf(aggregate);
  const isActivity = isBuiltInActivity(aggregate);
  // The data of an event without a mask is hidden entirely.
  const hiddenIn = (type: string) => eventMask(masks, type, aggregate.eventVersions.has(type)) ?? [[]];
  if (leaf.kind === 'netSales') {
    const hidden = SALE_EVENTS.filter((type) => aggregate.eventVersions.has(type)).flatMap(hiddenIn);
    return AMOUNT_PATHS.find((path) => touches(path, hidden));
  }
  if (leaf.kind !== 'did')
    return touches(leaf.path, masks.state) || (isActivity && touchesLastData(leaf.path))
      ? leaf.path
      : undefined;
  const compared = [...leaf.where, ...(leaf.sum ? [{ path: leaf.sum, comparison: leaf.comparison }] : [])];
  return compared.find(
    ({ path, comparison }) =>
      touches(path, hiddenIn(leaf.type)) || (isActivity && !isComparable(path, isNumeric(comparison))),
  )?.path;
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
