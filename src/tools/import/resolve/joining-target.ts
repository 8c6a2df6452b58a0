import { RingfoldError } from '../../../core/errors.js';
import { customerEvents } from '../../../core/shop/customer-events.js';
import type { Remark } from '../../../sources/remark.js';
import { AppendIds } from '../append-ids.js';
import type { OnRemoved } from '../choices.js';
import type { ImportTarget } from '../import-target.js';
import type { NumberedAppend } from '../imported-append.js';
import { type EvidenceFinder, NO_EVIDENCE, type PersonRecord } from './evidence.js';
import { PersonResolver } from './person-resolver.js';
import { RecordWindows } from './record-windows.js';
import type { ResolveOutput } from './resolve-result.js';

export const NOT_CHECKED: Remark = {
  code: 'people-not-checked',
  text: () =>
    'The import could not check whether its customers are stored under other ids. ' +
    'That needs an account that has --read customer and is not masked.',
};

/** Gives the records of a table the ids of the customers that they belong to, and passes them on. */
export class JoiningTarget extends RecordWindows {
  readonly #finder: EvidenceFinder | undefined;
  readonly #resolver: PersonResolver;

  /** @param finder undefined without a node, in which case the file is the only evidence */
  constructor(
    target: ImportTarget,
    output: ResolveOutput,
    finder: EvidenceFinder | undefined,
    onRemoved?: OnRemoved,
  ) {
    super(target, output);
    this.#finder = finder;
    this.#resolver = new PersonResolver(output.result.remarks, onRemoved === 'restore');
  }

  override add(append: NumberedAppend): Promise<void> | undefined {
    return append.person === undefined ? this.target.add(append) : super.add(append);
  }

  protected async pass(window: readonly NumberedAppend[][]): Promise<void> {
    const records = window.map((appends) => ({ person: appends[0]!.person!, appends }));
    // A stream that is written during its lookup would have to be read back.
    await this.target.settle();
    const evidence = (await this.#finder?.find(records)) ?? records.map(() => NO_EVIDENCE);
    if (this.#finder?.isIncomplete === true) this.result.remarks.add(NOT_CHECKED, records[0]!.appends[0]!);
    for (const [at, customerId] of this.#resolver.resolve(records, evidence).entries()) {
      const record = records[at]!;
      if (this.isAfterStop(record.appends)) return;
      const { lineNumber, text, record: rows } = record.appends[0]!;
      if (customerId instanceof RingfoldError) {
        this.badLines.add({ lineNumber, text, record: rows, error: customerId });
        continue;
      }
      const isNew = evidence[at]!.own === undefined && this.#finder?.hasPhoneIndex !== false;
      const appends = isNew ? [...phoneOf(record, customerId), ...record.appends] : record.appends;
      for (const append of appends)
        await this.target.add(append.customerId === customerId ? append : { ...append, customerId });
    }
  }
}

/** Stores the phone number of a new customer without an email address, so that the index finds it in any spelling. */
export function phoneOf({ person, appends: [first] }: PersonRecord, customerId: string): NumberedAppend[] {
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
