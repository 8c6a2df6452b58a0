/** Finds the customers that the report of a profile is about, and stores it. */

import type { CallContext } from '../../core/customer-store.js';
import { RingfoldError } from '../../core/errors.js';
import { isConstraintError, isViolation } from '../../core/model/constraints.js';
import { withOutcome } from '../../core/model/rule-errors.js';
import type { Identifier, IdentifyRequest } from '../../core/shop/people.js';
import { channelOf } from '../../core/shop/profile/address-opt-outs.js';
import { withCountedTimes } from '../../core/shop/profile/counted-times.js';
import {
  type ProfileDecision,
  type ProfileStatement,
  withdrawalsOf,
} from '../../core/shop/profile/decide.js';
import { type NodeReportResult, SUPPRESSED } from '../../core/shop/reports.js';
import { isUnreachable } from '../base/find-customers-by-index.js';
import { contextForFact } from '../base/reserved-streams.js';
import { buyerAddressOf } from '../people/node-people.js';
import { forCustomer } from '../people/write-for-sender.js';
import { claimOwnAddress } from '../profiles/claim-own-address.js';
import type { ProfileOutcome } from '../profiles/profile-writer.js';
import { fieldWarning, noticeWarnings, unstoredWarnings } from '../profiles/warnings.js';
import type { CheckedProfile } from './check-report.js';
import type { SalesParts } from './dependencies.js';
import { SALE_WARNINGS, type SaleWarning } from './warnings.js';
import { warnOfSharedAddress, withdrawAtAddress } from './withdraw-at-address.js';

interface ReportedProfile extends CheckedProfile {
  /** The phone number that a webhook's opt-outs are about. */
  readonly optOutPhone?: string | undefined;
  /** The result goes to a caller. A webhook's warnings are stored instead. */
  readonly isCall?: boolean;
}

interface Addressed extends Pick<CheckedProfile, 'source' | 'statement'> {
  readonly customer: IdentifyRequest;
  /** Whether the report itself gave this customer id. Only then may the write register an account. */
  readonly isNamed: boolean;
}

/**
 * Stores the report of a profile. Its consent withdrawals are stored even if a constraint refuses the rest of the report, or
 * refuses the write to another customer with the same address. While a partition is down, they are stored for all who can
 * be reached, and then the report fails.
 */
export async function reportProfile(
  parts: SalesParts,
  reported: ReportedProfile,
  customer: IdentifyRequest,
  caller: CallContext,
): Promise<NodeReportResult> {
  const nowMs = parts.clock.nowMs();
  const statement = withCountedTimes(reported.statement, nowMs);
  const context = contextForFact(statement.asOfMs, nowMs, caller);
  const checked = { ...reported, statement };
  const { source, import: imported } = checked;
  if (imported?.address) return await reportAtAddress(parts, checked, customer.customerId!, context);
  const write = (addressed: Addressed) =>
    imported === undefined ? store(parts, addressed, context) : storeRow(parts, addressed, imported, context);
  const whole: Addressed = { source, statement, customer, isNamed: true };
  const withdrawing = withdrawalsOf(statement);
  if (withdrawing === undefined)
    return await write(whole).catch((thrown) => {
      throw isConstraintError(thrown) ? withOutcome(thrown, 'the profile was not stored') : thrown;
    });

  const withdrawal: Addressed = {
    source,
    statement: withdrawing,
    customer: { ...customer, occurredAtMs: statement.asOfMs, isPassive: true },
    isNamed: false,
  };
  let refusal: RingfoldError | undefined;
  let unreached: RingfoldError | undefined;
  const tryWrite = (addressed: Addressed) =>
    write(addressed).catch((thrown) => {
      if (isUnreachable(thrown)) unreached ??= thrown;
      else if (!isConstraintError(thrown)) throw thrown;
      // A fault of the model takes precedence, because the sender must repeat the report.
      else if (refusal === undefined || !isViolation(thrown)) refusal = thrown;
      return undefined;
    });
  let result = (await tryWrite(whole)) ?? (await tryWrite(withdrawal));
  // A record that was registered before a removal is suppressed. If the person has come back, its withdrawals still
  // apply.
  if (result?.status === 'suppressed' && !customer.isPassive) {
    result = await tryWrite(withdrawal);
    if (result && result.status !== 'suppressed') result = withWarnings(result, ['before-removal']);
  }
  // A source that has never had an answer speaks only for its own record.
  const { keepsTimes } = parts.people.profiles.streams;
  const optOuts = withdrawing.consents.filter(({ basis }) => basis !== 'unasked' || !keepsTimes);
  if (result?.status === 'suppressed' && optOuts.length > 0) {
    const withdrawals = optOuts.map(({ purpose, atMs = statement.asOfMs }) => ({
      purpose,
      atMs,
    }));
    await parts.people.keepWithdrawals(customer, withdrawals, context);
    // Try once more. If the person came back just before `keepWithdrawals`, nothing else would apply the withdrawals.
    result = await tryWrite(withdrawal);
  }
  const address = optOutAddressOf(checked, customer);
  const holderId = result?.customerId ?? '';
  let warnings: SaleWarning[] = [];
  if (optOuts.length > 0 && address !== undefined) {
    const writeFor = (customerId: string, reaching: ProfileStatement) =>
      tryWrite({
        ...withdrawal,
        statement: reaching,
        customer: { ...withdrawal.customer, customerId, identifiers: [] },
      });
    const byAddress = { address, statement: { ...withdrawing, consents: optOuts }, holderId };
    warnings = await withdrawAtAddress(parts, byAddress, writeFor, context);
  }
  // An opt-out from text messages by email address leaves out those who share only the phone number.
  const purposes = optOuts.map(({ purpose }) => purpose).filter((one) => channelOf(one) !== address?.kind);
  const { people } = parts;
  if (
    optOuts.length > 0 &&
    keepsTimes &&
    holderId !== '' &&
    address?.kind !== 'email' &&
    !imported?.isDryRun
  ) {
    const holder = { customerId: holderId, isImported: imported !== undefined };
    await people.profiles.reconciler.orMark(holder, context, (begin) =>
      claimOwnAddress(people, holder, begin()),
    );
  }
  const shared =
    purposes.length > 0 && holderId !== '' && imported === undefined
      ? await warnOfSharedAddress(
          parts,
          { customerId: holderId, purposes, namesThem: !!checked.isCall },
          context,
        )
      : [];
  if (unreached !== undefined) throw unreached;
  if (refusal !== undefined) throw withOutcome(refusal, 'the withdrawals that no rule refuses were stored');
  return withWarnings({ ...result!, warnings: [...shared, ...result!.warnings] }, warnings);
}

async function storeRow(
  { people: { profiles } }: SalesParts,
  { source, statement, customer }: Addressed,
  { tags, consents: _, ...imported }: NonNullable<CheckedProfile['import']>,
  context: CallContext,
): Promise<NodeReportResult> {
  if (!profiles.streams.keepsTimes)
    throw unsupported(
      "a dated list needs the built-in customer's state: extend that aggregate instead of replacing it",
    );
  if (tags && !profiles.streams.canStoreTags)
    throw unsupported('dated tags need the events tagged and untagged: add them to your own model');
  const customerId = customer.customerId!;
  const metadata = { source, ...imported.metadata };
  const request = {
    ...imported,
    customerId,
    statement: { ...statement, tags: tags && { ...tags, metadata } },
    metadata,
    isAccount: false,
    isImported: true,
  };
  return profileResult(customerId, await profiles.write(request, context), []);
}

/** Returns the address of an opt-out by address: one that does not name its customer by id. */
function optOutAddressOf(
  { optOutPhone }: ReportedProfile,
  customer: IdentifyRequest,
): Identifier | undefined {
  if (optOutPhone !== undefined) return { kind: 'phone', value: optOutPhone };
  return customer.customerId === undefined
    ? customer.identifiers.find(({ kind }) => kind === 'email')
    : undefined;
}

/**
 * Passes an opt-out that an import has stored for one customer to the others with its address. The result has their
 * events.
 */
async function reportAtAddress(
  parts: SalesParts,
  { source, statement, import: imported }: CheckedProfile,
  holderId: string,
  context: CallContext,
): Promise<NodeReportResult> {
  const { address, isDryRun } = imported!;
  const events: NodeReportResult['events'][number][] = [];
  let failure: RingfoldError | undefined;
  const write = async (customerId: string, reaching: ProfileStatement) => {
    const request = {
      statement: reaching,
      isAccount: false,
      isImported: true,
      isDryRun,
      metadata: { source },
    };
    const sender = { customerId, identifiers: [], isPassive: true, isDryRun: true };
    await forCustomer(parts.people, sender, context, async (recipient, { status }) => {
      // The customer was removed after the search.
      if (status === 'created') return status;
      const outcome = await parts.people.profiles.write({ ...recipient, ...request }, context);
      events.push(...outcome.events.map(({ type, data }) => ({ type, data })));
      return outcome;
    }).catch((thrown) => {
      if (!isUnreachable(thrown) && !isConstraintError(thrown)) throw thrown;
      if (!failure?.retryable) failure = thrown;
    });
  };
  const byAddress = { address: address!, statement: withdrawalsOf(statement)!, holderId, isDryRun };
  const warnings = await withdrawAtAddress(parts, byAddress, write, context);
  if (failure !== undefined) throw failure;
  const status = events.length > 0 ? 'stored' : 'unchanged';
  return withWarnings({ status, customerId: holderId, events, warnings: [] }, warnings);
}

async function store(
  parts: SalesParts,
  addressed: Addressed,
  context: CallContext,
): Promise<NodeReportResult> {
  const { people } = parts;
  const { source, statement, customer, isNamed } = addressed;
  const result = await forCustomer(people, customer, context, async (recipient, identified) => {
    const { customerId, removedAtMs } = identified;
    const identifiers = furtherIdentifiers(statement, customer);
    const further =
      identifiers.length === 0
        ? identified
        : await people.identify({ ...customer, customerId, identifiers, isPassive: true }, context);
    if (further.status === 'suppressed') return further.status;
    const isAccount =
      isNamed &&
      customerId === customer.customerId &&
      (await people.services.identities.read(customerId, context)).kind === 'account';
    const consents = statement.consents.filter(
      ({ isGiven, atMs = statement.asOfMs }) => !isGiven || removedAtMs === 0 || atMs > removedAtMs,
    );
    const outcome = await people.profiles.write(
      {
        ...recipient,
        statement: { ...statement, consents },
        isAccount,
        metadata: { source },
        givenAddress: buyerAddressOf(customer, identified),
      },
      context,
    );
    if (consents.some(({ isGiven }) => isGiven) && identified.refusals.length === 0)
      await people.completeProfile(customer, identified, context);
    const codes: SaleWarning[] = [];
    if (outcome.wasRemoved && removedAtMs === 0) codes.push('was-removed');
    if (consents.length < statement.consents.length) codes.push('before-removal');
    if ([identified, further].some((one) => one.formerAddress === 'passed-on'))
      codes.push('address-passed-on');
    if (
      identified.formerAddress === 'kept' &&
      outcome.events.some(({ type }) => type !== 'consent-withdrawn')
    )
      codes.push('former-address');
    if (identified.refusals.length + further.refusals.length > 0) codes.push('identifier-refused');
    const own = profileResult(customerId, outcome, codes);
    const other = await deleteAccountsEmail(parts, addressed, outcome.linkedIds ?? [], context);
    if (other === undefined) return own;
    const status = other.status === 'stored' ? other.status : own.status;
    return { ...own, status, warnings: [...own.warnings, ...other.warnings] };
  });
  return result === 'suppressed' ? SUPPRESSED : result;
}

/**
 * A vendor's record without an email address is stored under its customer number. The address that the account had
 * before is at the linked customer who holds that number as an identifier.
 */
async function deleteAccountsEmail(
  parts: SalesParts,
  { source, statement: { emptyEmail, asOfMs }, customer }: Addressed,
  linkedIds: readonly string[],
  context: CallContext,
): Promise<NodeReportResult | undefined> {
  const account = customer.identifiers.find(({ kind }) => kind !== 'email' && kind !== 'phone');
  if (emptyEmail !== 'none' || account === undefined || linkedIds.length === 0) return undefined;
  const customerId = await parts.people.holderOf(account, context);
  if (customerId === undefined || !linkedIds.includes(customerId)) return undefined;
  const statement = { profile: {}, consents: [], emptyEmail, asOfMs, isDated: true };
  const holder = { ...customer, customerId, identifiers: [], isPassive: true };
  return await store(parts, { source, statement, customer: holder, isNamed: false }, context);
}

function withWarnings(result: NodeReportResult, codes: readonly SaleWarning[]): NodeReportResult {
  return {
    ...result,
    warnings: [...codes.map((code) => ({ code, message: SALE_WARNINGS[code] })), ...result.warnings],
  };
}

/**
 * Whether a profile can be stored in one write, with no further lookups, and so can share the write of its buyer's
 * sale.
 */
export function isPlainStatement(statement: ProfileStatement, customer: IdentifyRequest): boolean {
  const { consents, tags, version } = statement;
  const isPlain = consents.length === 0 && tags === undefined && version === undefined;
  return isPlain && customer.customerId === undefined && furtherIdentifiers(statement, customer).length === 0;
}

/** Returns the profile's identifiers that were not used to find the customer, such as a new email address. */
function furtherIdentifiers(
  { profile: { email, phone } }: ProfileStatement,
  { identifiers }: IdentifyRequest,
): Identifier[] {
  const isNewEmail = email !== undefined && email !== identifiers[0]?.value;
  return [
    ...(isNewEmail ? [{ kind: 'email', value: email }] : []),
    ...(phone ? [{ kind: 'phone', value: phone }] : []),
  ];
}

export function profileResult(
  customerId: string,
  outcome: ProfileDecision & Partial<ProfileOutcome>,
  codes: readonly SaleWarning[],
): NodeReportResult {
  const result: NodeReportResult = {
    status: outcome.events.length > 0 ? 'stored' : 'unchanged',
    customerId,
    namedId: customerId,
    events: outcome.events.map(({ type, data }) => ({ type, data })),
    warnings: [
      ...fieldWarning('outdated', outcome.outdated),
      ...noticeWarnings([...(outcome.doubts ?? []), ...(outcome.notices ?? [])]),
      ...unstoredWarnings(outcome),
    ],
  };
  const all = [...codes];
  if (outcome.isFiltered) all.push('filtered');
  if (outcome.isAddressReused) all.push('address-reused');
  return withWarnings(result, all);
}

function unsupported(message: string): RingfoldError {
  return new RingfoldError('INVALID_ARGUMENT', message, { details: { reason: 'unsupported' } });
}
