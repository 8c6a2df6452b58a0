import { expect, it, vi } from 'vitest';
import { NO_BYTES } from '../../../src/lib/binary/bytes.js';
import { ConsumedNode, done, HOUR_MS, nameOf } from '../../support/consumed-node.js';

const REMIND = done({ later: [{ name: 'remind', afterMs: HOUR_MS, data: NO_BYTES }] });
const CANCEL = done({ cancelled: ['remind'] });

/** Each customer has a timer in an hour, and the process has stopped. */
async function withTimers(customerIds: readonly string[], settings = {}): Promise<ConsumedNode> {
  const mail = await ConsumedNode.open({ settings: { partitions: 1, ...settings } });
  await Promise.all(customerIds.map((id) => mail.append(id)));
  await mail.finish(await mail.take(customerIds.length), REMIND);
  await mail.ask({ isLeaving: true });
  return mail;
}

/** Finishes all that comes, until it has had so many. Events cancel the timer if `cancels` says so. */
async function work(mail: ConsumedNode, count: number, cancels = true): Promise<string[]> {
  const names: string[] = [];
  while (names.length < count) {
    const taken = await mail.take(1);
    names.push(...taken.map(nameOf));
    await mail.finish(taken, cancels ? CANCEL : done());
  }
  return names;
}

it('a timer waits for an append that is stamped but not committed yet', async () => {
  const mail = await withTimers(['ana']);
  await mail.ask();
  const { writes } = mail.node.partitions[0]!;
  const append = writes.append.bind(writes);
  const stamping = vi.spyOn(writes, 'append').mockImplementationOnce((...call) => {
    const appended = append(...call);
    mail.wallAheadMs = 2 * HOUR_MS;
    return appended;
  });
  const appended = mail.append('ana');
  expect(await work(mail, 2, false)).toEqual(['ana 1', 'ana remind']);
  await appended;
  stamping.mockRestore();
});
