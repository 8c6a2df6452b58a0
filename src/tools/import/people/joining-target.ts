import { RingfoldError } from '../../../core/errors.js';
import { customerEvents } from '../../../core/model/customer-events.js';
import { AppendIds } from '../append-ids.js';
import type { OnRemoved } from '../choices.js';
import type { ImportTally } from '../import-tally.js';
import type { NumberedAppend } from '../imported-append.js';
import type { Remark } from '../reconciliation/remarks.js';
import type { ImportTarget } from '../run-import.js';
import { type EvidenceFinder, NO_EVIDENCE, type PersonRecord } from './evidence.js';
import { PersonResolver } from './person-resolver.js';

/** This many records are resolved together, because one stored order can identify the customer of the others. */
const WINDOW_RECORDS_MAX = 2000;
const WINDOW_BYTES_MAX = 8 * 1024 * 1024;

const NOT_CHECKED: Remark = {
  code: 'people-not-checked',
  text: () =>
    'The import could not check whether its customers are stored under other ids. ' +
    'That needs an account that has --read customer and is not masked.',
};

/** Gives the records of a table the ids of the customers that they belong to, and passes them on. */
export class JoiningTarget implements ImportTarget {
  readonly #target: ImportTarget;
  readonly #tally: ImportTally;
  readonly #finder: EvidenceFinder | undefined;
  readonly #resolver: PersonResolver;
  #waiting: PersonRecord[] = [];
  #waitingBytes = 0;

  /** @param finder undefined without a node, in which case the file is the only evidence */
  constructor(
    target: ImportTarget,
    tally: ImportTally,
    finder: EvidenceFinder | undefined,
    onRemoved?: OnRemoved,
  ) {
    this.#target = target;
    this.#tally = tally;
    this.#finder = finder;
    this.#resolver = new PersonResolver(tally.remarks, onRemoved === 'restore');
  }

  add(append: NumberedAppend): Promise<void> | undefined {
    const { person } = append;
    if (person === undefined) return this.#target.add(append);
    if (this.#waiting.at(-1)?.person !== person) {
      if (this.#waiting.length >= WINDOW_RECORDS_MAX || this.#waitingBytes >= WINDOW_BYTES_MAX)
        return this.#flush().then(() => this.add(append));
      this.#waiting.push({ person, appends: [] });
      this.#waitingBytes += append.text.length;
    }
    this.#waiting.at(-1)!.appends.push(append);
    this.#waitingBytes += append.sizeBytes;
    return undefined;
  }

  async settle(): Promise<void> {
    await this.#target.settle();
  }

  async end(): Promise<void> {
    await this.#flush();
    await this.#target.end();
  }

  async #flush(): Promise<void> {
    const records = this.#waiting.filter((record) => !this.#isAfterStop(record));
    this.#waiting = [];
    this.#waitingBytes = 0;
    if (records.length === 0) return;
    const evidence = (await this.#finder?.find(records)) ?? records.map(() => NO_EVIDENCE);
    if (this.#finder?.isIncomplete === true) this.#tally.remarks.add(NOT_CHECKED, records[0]!.appends[0]!);
    for (const [at, customerId] of this.#resolver.resolve(records, evidence).entries()) {
      const record = records[at]!;
      if (this.#isAfterStop(record)) return;
      const { lineNumber, text, record: rows } = record.appends[0]!;
      if (customerId instanceof RingfoldError) {
        this.#tally.fail({ lineNumber, text, record: rows, error: customerId });
        continue;
      }
      const isNew = evidence[at]!.own === undefined && this.#finder?.hasPhoneIndex !== false;
      const appends = isNew ? [...phoneOf(record, customerId), ...record.appends] : record.appends;
      for (const append of appends)
        await this.#target.add(append.customerId === customerId ? append : { ...append, customerId });
    }
  }

  #isAfterStop({ appends }: PersonRecord): boolean {
    return appends[0]!.lineNumber > (this.#tally.stoppedAt?.lineNumber ?? Number.POSITIVE_INFINITY);
  }
}

/** Stores the phone number of a new customer without an email address, so that the index finds it in any spelling. */
function phoneOf({ person, appends: [first] }: PersonRecord, customerId: string): NumberedAppend[] {
  const data = { phone: person.writtenPhone };
  if (
    person.email !== '' ||
    customerId !== first!.customerId ||
    first!.row !== undefined ||
    !customerEvents.phoneChanged.safeParse(data).success
  )
    return [];
  const appendId = new AppendIds(person.source).ofKey('customer', `phone-${data.phone}`);
  const { occurredAt, metadata } = first!.events[0]!;
  return [{ ...first!, appendId, events: [{ type: 'phone-changed', data, occurredAt, metadata }] }];
}
