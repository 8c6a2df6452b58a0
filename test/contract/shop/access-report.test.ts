import { expect, it, onTestFinished } from 'vitest';
import { utf8Bytes } from '../../../src/lib/binary/bytes.js';
import { done, HOUR_MS } from '../../support/consumed-node.js';
import { anyCall } from '../../support/open-node.js';
import { aRemove } from '../../support/store-requests.js';
import { openConsumedNode } from '../engine.js';
import { MeterNode } from '../meter-node.js';

const ANA = { customerId: 'ana' };

it("has the consumers' states and timers of one person, until its removal", async () => {
  const mail = await openConsumedNode();
  const later = [{ name: 'remind', afterMs: HOUR_MS, data: utf8Bytes('"coupon"') }];
  await mail.handle('ana', done({ state: utf8Bytes('{"mailsSent":3}'), later }));
  await mail.handle('anabel', done({ state: utf8Bytes('"foreign"') }));
  await mail.restart();
  const { store } = mail.node;
  const { html, warnings } = await store.getAccessReport(ANA, anyCall);
  expect(warnings).toEqual([]);
  expect(html).toMatch(/Mails sent<.dt><dd>3.*remind.*coupon/);
  expect(html).not.toContain('foreign');
  await store.remove(aRemove('ana'), anyCall);
  expect(await store.getConsumerStates(ANA, anyCall)).toEqual([]);
  expect((await store.getAccessReport(ANA, anyCall)).html).toBe('');
});

it('shows what is left of events that retention has dropped', async () => {
  const meters = new MeterNode();
  await meters.open();
  onTestFinished(() => meters.node.close());
  await meters.measure('ada', 150);
  await meters.truncate();
  const { html } = await meters.node.store.getAccessReport({ customerId: 'ada' }, anyCall);
  expect(html.match(/have been deleted. This summary of them remains:<.p><dl>/g)).toHaveLength(1);
});
