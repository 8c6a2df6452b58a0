import type { z } from 'zod';
import { RingfoldError } from '../../core/errors.js';
import { countedMs, isAhead } from '../../core/event-time.js';
import { compiledSchema } from '../../core/model/compiled-schema.js';
import { checkOrdinary } from '../../core/reserved-names.js';
import { buyerNames } from '../../core/shop/buyer-emails.js';
import { ORDER_ITEMS_MAX } from '../../core/shop/customer-events.js';
import { CUSTOMER_STATE_LIMITS } from '../../core/shop/customer-state.js';
import type { IdentifyRequest } from '../../core/shop/people.js';
import { hasTimeAhead } from '../../core/shop/profile/counted-times.js';
import type { ProfileStatement } from '../../core/shop/profile/decide.js';
import type { UnusableFields } from '../../core/shop/profile/fields.js';
import { LIST_FIELD } from '../../core/shop/profile/lists/list-row.js';
import { withListedConsents } from '../../core/shop/profile/lists/listed-consents.js';
import { STATED_TAGS_MAX } from '../../core/shop/profile/tags.js';
import { TRAITS_MAX } from '../../core/shop/profile/traits.js';
import { itemCountOf, type SaleReport } from '../../core/shop/sales/report-request.js';
import { type GoneOrder, hasTrash } from '../../core/shop/sales/screen-sale.js';
import { UNDATED_AT_MS } from '../../core/undated-time.js';
import { checkWholeCharacters, InexactJsonError } from '../../lib/json/exact-json.js';
import { jsonPath } from '../../lib/json/json-path.js';
import { shorten } from '../../lib/text/shorten.js';
import { similarName } from '../../lib/text/similar-name.js';
import { MomentError, parseMoment } from '../../lib/time/moment.js';
import { presumedKind } from '../identity/customer-identities.js';
import { withUsableSideFields } from './clean-optional-fields.js';
import { orderSchema, paymentSchema, profileSchema, refundSchema, reportSchema } from './report-schema.js';

/** Traits in one report. Past this limit, the call fails with `INVALID_ARGUMENT`. */
const REPORTED_TRAITS_MAX = 10_000;
const SHOWN_LENGTH_MAX = 100;
const SCHEMAS: Record<string, z.ZodObject> = {
  '': reportSchema,
  order: orderSchema,
  payment: paymentSchema,
  refund: refundSchema,
  profile: profileSchema,
  gone: reportSchema.shape.gone.unwrap(),
  import: reportSchema.shape.import.unwrap(),
};

type ParsedReport = z.output<typeof reportSchema>;

export interface CheckedProfile extends Pick<ParsedReport, 'source' | 'import'> {
  readonly statement: ProfileStatement;
}

export type CheckedReport = (
  | { readonly sale: SaleReport; readonly gone?: GoneOrder | undefined }
  | CheckedProfile
) & {
  readonly customer: IdentifyRequest;
  readonly unusable: UnusableFields;
  readonly isHistory: boolean | undefined;
  /** One of its times lies in the future. */
  readonly isAhead: boolean;
};

/**
 * Validates a report's JSON, and separates its customer from its sale or profile.
 * @throws INVALID_ARGUMENT that names the field (details: `path`)
 */
export function checkReport(json: unknown, nowMs: number): CheckedReport | { readonly gone: GoneOrder } {
  // Check sizes first. On a huge list, the schema would allocate an error for each wrong item.
  if (Object(json).order?.items?.length > ORDER_ITEMS_MAX)
    throw invalid('order.items', `must have at most ${ORDER_ITEMS_MAX} items`);
  const { consents, traits } = Object(Object(json).profile);
  const { consentsMax } = CUSTOMER_STATE_LIMITS;
  if (Math.max(fieldCountOf(consents), fieldCountOf(Object(json).import?.consents)) > consentsMax)
    throw invalid('profile.consents', `must have at most ${consentsMax} purposes`);
  if (fieldCountOf(traits) > REPORTED_TRAITS_MAX)
    throw invalid(
      'profile.traits',
      `must have at most ${REPORTED_TRAITS_MAX} traits, of which a profile keeps ${TRAITS_MAX}`,
    );
  if (Object(json).import?.tags?.names?.length > STATED_TAGS_MAX)
    throw invalid('import.tags', `must have at most ${STATED_TAGS_MAX} tags`);
  const { report, unusable } = withUsableSideFields(json);
  const { data, error } = (compiledSchema(reportSchema) as typeof reportSchema).safeParse(report);
  if (data === undefined) throw schemaError(error.issues);
  checkCharacters(data);
  const { source, customerId, order, payment, refund, profile } = data;
  const gone = data.gone && goneOrderOf(data, nowMs);
  if (gone && !order) return { gone };
  const { address: email } = buyerNames({
    hasAccount: Boolean(customerId),
    ownAddress: data.email || profile?.email,
  });
  if (!customerId && !email) throw invalid('', 'needs a customerId or an email');
  if ([order, payment, refund, profile].filter(Boolean).length !== 1)
    throw invalid('', 'needs exactly one of order, payment, refund and profile');
  if (data.import && !(profile && customerId)) throw invalid('import', 'needs a profile and a customerId');
  if (data.import?.tags && typeof Object(data.import.metadata[LIST_FIELD]).name !== 'string')
    throw invalid('import.tags', 'needs the name of a list in the metadata');
  if (customerId) checkOrdinary(customerId);
  if (
    order?.items &&
    !orderSchema.shape.itemCount.safeParse(order.itemCount ?? itemCountOf(order.items)).success
  )
    throw invalid('order.items', 'add up to more than an order can count: give order.itemCount');
  const isHistory = data.history ?? undefined;
  const named = {
    customerId: customerId || undefined,
    identifiers: email ? [{ kind: 'email', value: email }] : [],
    isGuest: presumedKind(customerId ?? '') === 'guest',
  };
  // Only an order, a payment or a registration brings a removed person back. A source that touches an old record must not.
  if (profile) {
    // Programs send null for an address that they do not know, so only an import's null deletes it.
    const emptyEmail = data.import ? 'none' : 'unknown';
    const stated: ProfileStatement = {
      ...statementOf(profile, data.asOf, nowMs),
      ...(Object(json).profile.email === null && { emptyEmail }),
    };
    const statement = data.import
      ? withListedConsents(stated, data.import)
      : { ...stated, consentSource: { name: source, shop: data.shop?.toString() } };
    if (data.import?.address && !statement.consents.some(({ isGiven }) => !isGiven))
      throw invalid('import.address', 'needs a withdrawal');
    const { registeredAtMs, asOfMs } = statement;
    const customer = {
      ...named,
      occurredAtMs: registeredAtMs ?? asOfMs,
      asOfMs,
      isPassive: registeredAtMs === undefined,
      ...(!customerId && addressUseOf(statement)),
    };
    const isAhead = hasTimeAhead(statement, nowMs);
    return { source, import: data.import, statement, customer, unusable, isHistory, isAhead };
  }
  const { sale, atMs } = saleOf(data, nowMs);
  const customer = {
    ...named,
    occurredAtMs: atMs ?? UNDATED_AT_MS,
    isPassive: Boolean(refund) || atMs === undefined,
  };
  const latestMs = Math.max(checkedTime(data.asOf!, 'asOf'), atMs ?? 0);
  return { sale, gone, customer, unusable, isHistory, isAhead: isAhead(latestMs, nowMs) };
}

function goneOrderOf(report: ParsedReport, nowMs: number): GoneOrder {
  const { source, shop, asOf } = report;
  const { id, reference, placedAt } = report.gone!;
  if (!hasTrash(source) || report.payment || report.refund || report.profile)
    throw invalid('gone', 'is only for the orders of a shop with a trash');
  if (asOf == null) throw invalid('asOf', 'is missing');
  return {
    source,
    shop: shop ?? undefined,
    asOfMs: countedMs(checkedTime(asOf, 'asOf'), nowMs),
    orderId: id,
    reference,
    placedAtMs: optionalTime(placedAt, 'gone.placedAt'),
  };
}

/** A mail tool repeats a decision for years, so the decision's own time says who had the address. */
function addressUseOf({ consents }: ProfileStatement): Pick<IdentifyRequest, 'asOfMs' | 'isNewUse'> {
  const timesMs = consents.flatMap(({ atMs }) => atMs ?? []);
  if (timesMs.length === 0) return {};
  const asOfMs = Math.max(...timesMs);
  return { asOfMs, isNewUse: consents.some(({ isGiven, atMs }) => isGiven && atMs === asOfMs) };
}

function fieldCountOf(value: unknown): number {
  return typeof value === 'object' && value !== null ? Object.keys(value).length : 0;
}

function statementOf(
  { registeredAt, consents, ...profile }: NonNullable<ParsedReport['profile']>,
  asOf: ParsedReport['asOf'],
  nowMs: number,
): ProfileStatement {
  return {
    profile,
    consents: Object.entries(consents ?? {}).map(([purpose, consent]) => {
      if (typeof consent === 'boolean') return { purpose, isGiven: consent };
      const atMs = optionalTime(consent.at, `profile.consents.${purpose}.at`);
      return { purpose, isGiven: consent.given, atMs, evidence: consent.source ?? undefined };
    }),
    asOfMs: optionalTime(asOf, 'asOf') ?? nowMs,
    isDated: asOf != null,
    registeredAtMs: optionalTime(registeredAt, 'profile.registeredAt'),
  };
}

function saleOf(
  { source, shop, asOf, order, payment, refund }: ParsedReport,
  nowMs: number,
): { sale: SaleReport; atMs: number | undefined } {
  if (asOf == null) throw invalid('asOf', 'is missing');
  const origin = { source, shop: shop ?? undefined, asOfMs: countedMs(checkedTime(asOf, 'asOf'), nowMs) };
  if (order) {
    const placedAtMs = optionalTime(order.placedAt, 'order.placedAt');
    const cancelledAtMs = optionalTime(order.cancelledAt, 'order.cancelledAt');
    return {
      sale: { order: { placedAtMs, cancelledAtMs, ...withoutNulls(order) }, ...origin },
      atMs: placedAtMs,
    };
  }
  if (payment) {
    const paidAtMs = optionalTime(payment.paidAt, 'payment.paidAt');
    return { sale: { payment: { paidAtMs, ...withoutNulls(payment) }, ...origin }, atMs: paidAtMs };
  }
  const refundedAtMs = optionalTime(refund!.refundedAt, 'refund.refundedAt');
  return { sale: { refund: { refundedAtMs, ...withoutNulls(refund!) }, ...origin }, atMs: refundedAtMs };
}

function withoutNulls<Fields extends object>(fields: Fields) {
  const given = Object.entries(fields).filter(([, value]) => value !== null);
  return Object.fromEntries(given) as { [Name in keyof Fields]: Exclude<Fields[Name], null> };
}

function checkCharacters(report: object): void {
  try {
    checkWholeCharacters(JSON.stringify(report));
  } catch (thrown) {
    throw thrown instanceof InexactJsonError ? invalid(thrown.path, thrown.reason) : thrown;
  }
}

function optionalTime(text: string | null | undefined, path: string): number | undefined {
  return text == null ? undefined : checkedTime(text, path);
}

function checkedTime(text: string, path: string): number {
  try {
    return parseMoment(text).getTime();
  } catch (thrown) {
    throw thrown instanceof MomentError ? invalid(path, thrown.message) : thrown;
  }
}

/**
 * Turns the schema's issues into one error. It prefers an unknown field, which is often a misspelling of a missing one.
 */
function schemaError(issues: readonly z.core.$ZodIssue[]): RingfoldError {
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0]!;
  const path = jsonPath(issue.path);
  if (issue.code === 'unrecognized_keys') {
    const name = shorten(issue.keys[0]!, SHOWN_LENGTH_MAX);
    const known = Object.keys(
      SCHEMAS[path]?.shape ?? orderSchema.shape.items.unwrap().unwrap().element.shape,
    );
    const meant = similarName(name, known);
    const advice = path.startsWith('profile.consents')
      ? 'it has given, at, source'
      : meant === undefined
        ? `it has ${known.join(', ')}`
        : `did you mean ${meant}?`;
    return invalid(path, `has no field ${JSON.stringify(name)}; ${advice}`);
  }
  if (issue.message.endsWith('received undefined')) return invalid(path, 'is missing');
  if (issue.code === 'invalid_type' && path.endsWith('Minor'))
    return invalid(path, 'must be a whole number in the minor unit, such as 3400 for 34.00 EUR');
  return invalid(
    path,
    /^[a-z]/.test(issue.message) ? issue.message : `is wrong: ${issue.message.replace(/^[^:]*: /, '')}`,
  );
}

function invalid(path: string, reason: string): RingfoldError {
  const place = path === '' ? 'the report' : `the report's ${path}`;
  return new RingfoldError('INVALID_ARGUMENT', `${place} ${reason}`, { details: { path } });
}
