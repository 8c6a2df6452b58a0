import { hexText } from '../../../lib/binary/bytes.js';
import { shorten } from '../../../lib/text/shorten.js';
import { type CustomerDiagnosis, countEvents, type StreamDiagnosis } from './diagnose-customer.js';
import type { CustomerEvidence } from './intact-customer-rows.js';
import type { RecoveryFindings } from './recovery-findings.js';

const SHOWN_ID_LENGTH_MAX = 100;
/** Gaps listed per stream. */
const SHOWN_SPANS_MAX = 5;

/** Reports what is wrong with a customer and counts the losses. Reports nothing for a healthy customer. */
export function reportCustomerDamage(
  diagnosis: CustomerDiagnosis,
  partition: number,
  log: RecoveryFindings,
): void {
  const { streams, tombstoneWas, lostAppends, appendsToRebuild, lostEvents, lostValues } = diagnosis;
  const where = `partition ${partition}, ${nameOf(diagnosis.evidence)}`;
  const problemsBefore = log.problems;
  for (const stream of streams) describeStream(stream, where, log);
  if (tombstoneWas === 'lost') {
    log.lose('tombstones');
    const what = 'what was remembered of removed streams is lost; it was put together anew from other rows';
    log.damage(where, `${what}, as far as they tell`);
  }
  if (tombstoneWas === 'older')
    log.warning(where, 'what is remembered of removed streams is an older state of the row');
  if (lostAppends.length > 0) {
    const events = countEvents(lostAppends.map(({ record }) => record));
    const ids = lostAppends.length === 1 ? 'the append id' : `${lostAppends.length} append ids`;
    log.damage(where, `of ${eventsText(events)} only ${ids} can be found`);
  }
  if (appendsToRebuild.length > 0) {
    log.lose('appendIds', appendsToRebuild.length);
    const ids = appendsToRebuild.length === 1 ? 'an append id' : `${appendsToRebuild.length} append ids`;
    const what = `what was remembered of ${ids} is lost`;
    log.damage(where, `${what}: a retry is known, but not compared with the events`);
  }
  log.lose('events', lostEvents);
  log.lose('values', lostValues.length);
  for (const name of lostValues) log.damage(where, `the value ${JSON.stringify(name)} is lost`);
  if (diagnosis.isLost) {
    log.lose('customers');
    log.damage(where, 'nothing that can be read is left of this customer');
  }
  if (!diagnosis.recordWasRight && log.problems === problemsBefore)
    log.warning(where, 'the customer row is lost or older than the events; they tell what it said');
}

function describeStream(stream: StreamDiagnosis, where: string, log: RecoveryFindings): void {
  const { lost, stranded, strandedBy, resurfaced } = stream;
  const name = `the ${stream.aggregateType} stream`;
  if (lost.length > 0) {
    const shown = lost
      .slice(0, SHOWN_SPANS_MAX)
      .map(({ firstRevision: first, lastRevision: last }) =>
        first === last ? String(first) : `${first} to ${last}`,
      )
      .join(', ');
    const more = lost.length > SHOWN_SPANS_MAX ? ` and ${lost.length - SHOWN_SPANS_MAX} more gaps` : '';
    log.damage(where, `${name} has lost the events of revision ${shown}${more}`);
  }
  if (stranded.length > 0) {
    const events = `${eventsText(countEvents(stranded))} from revision ${stranded[0]!.firstRevision} on`;
    const why =
      strandedBy === 'gap' ? 'stand after a gap' : 'nothing is left that tells whether they were removed';
    log.damage(where, `${name}: ${events} can be read, but ${why}`);
  }
  if (resurfaced.length > 0)
    log.warning(where, `${name}: ${eventsText(countEvents(resurfaced))} that were removed are on disk again`);
}

function nameOf({ name, digest }: CustomerEvidence): string {
  if (name === undefined) return `a customer known by digest ${hexText(digest)}`;
  const shown = (text: string) => JSON.stringify(shorten(text, SHOWN_ID_LENGTH_MAX));
  const id = `customer ${shown(name.customerId)}`;
  return name.space === '' ? id : `${id} of space ${shown(name.space)}`;
}

function eventsText(count: number): string {
  return count === 1 ? '1 event' : `${count} events`;
}
