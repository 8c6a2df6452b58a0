import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { getRingfoldEventStore } from '../../clients/emmett/src/index.js';
import { connect, connectAdmin, RingfoldError } from '../../src/client/index.js';
import { meter } from '../contract/meter-node.js';
import { collect } from '../support/collect.js';
import { messagesIn, openHttp } from '../support/http-api.js';
import { runAt, startRealNode } from '../support/real-node.js';
import { temporaryDirectory } from '../support/temporary-directory.js';
import { waitUntil } from '../support/wait-until.js';

const RETAINED = Array.from({ length: 10 }, (_, at) => 20 + at);

async function started(partitions: number) {
  const aggregates = [meter({ retain: { maxCount: 10 } })];
  const node = await startRealNode({ partitions, aggregates, httpListen: '127.0.0.1:0' });
  const client = connect(node.address);
  onTestFinished(async () => {
    await client.close();
    await node.stop();
  });
  const measure = (count: number) => {
    const events = Array.from({ length: count }, () => ({ type: 'measured', data: { value: 1, note: '' } }));
    return client.append('ada', events, { aggregate: 'meter' });
  };
  const command = (...words: string[]) =>
    runAt(node, words, { adminAt: () => connectAdmin({ address: node.controlAddress }) });
  return {
    node,
    measure,
    command,
    /** Adds ten events to Ada's twenty, and waits until these are truncated. */
    async truncate() {
      await measure(10);
      const stored = () => collect(client.read('ada', { aggregate: 'meter' }));
      await waitUntil(async () => (await stored()).length === 10, 'the stream is truncated');
    },
    async follow(checkpoint?: string) {
      const revisions: number[] = [];
      for await (const item of client.subscribe({ from: checkpoint ? { checkpoint } : 'now' })) {
        if (item.kind === 'caughtUp') return { revisions, checkpoint: item.checkpoint };
        revisions.push(Number(item.event.revision));
      }
      throw new Error('the subscription has ended');
    },
    async backUp() {
      const directory = join(await temporaryDirectory(), 'backup');
      expect(await command('backup', directory)).toMatchObject({ exitCode: 0 });
      return directory;
    },
  };
}

async function offerOf(call: Promise<unknown>): Promise<string> {
  const { details } = await call.then(() => expect.unreachable(), RingfoldError.from);
  expect(details).toMatchObject({ reason: 'truncated', customerId: 'ada' });
  return String(details.checkpoint);
}

describe('a checkpoint behind a truncation', () => {
  it.each([2, 256])('is replaced by one from the error, with %i partitions', async (partitions) => {
    const { node, measure, truncate, follow, command } = await started(partitions);
    const { checkpoint } = await follow();
    const file = join(await temporaryDirectory(), 'checkpoint');
    await command('tail', '--until-caught-up', '--checkpoint-file', file);
    await measure(20);
    await truncate();

    expect((await follow(await offerOf(follow(checkpoint)))).revisions).toEqual(RETAINED);

    const feedFrom = (id: string) =>
      openHttp(node.httpUrl!, `GET /v1/feed?untilCaughtUp=true&checkpoint=${id}`);
    const problem = (await collect(messagesIn(await feedFrom(checkpoint)))).at(-1)!.json;
    expect(problem).toMatchObject({ status: 400, retryable: false, details: { reason: 'truncated' } });
    const messages = await collect(messagesIn(await feedFrom(problem.details.checkpoint)));
    expect(messages.flatMap((message) => message.json.revision ?? [])).toEqual(RETAINED);

    const { exitCode, stderr } = await command('tail', '--checkpoint-file', file);
    // The file may move on in other partitions, but not past the truncation.
    const repeated = await command(
      'tail',
      '--checkpoint-file',
      file,
      '--from-beginning',
      '--until-caught-up',
    );
    expect([exitCode, repeated.exitCode]).toEqual([2, 2]);
    const [, offer] = /write this into the checkpoint file: (\S+)/.exec(stderr)!;
    expect((await follow(offer)).revisions).toEqual(RETAINED);

    expect(stderr.replaceAll(/\s+/g, ' ')).toContain('delete this file and use --from-beginning');
    await rm(file);
    const again = await command('tail', '--checkpoint-file', file, '--from-beginning', '--until-caught-up');
    expect([again.exitCode, again.stdout.match(/\bada\b/g)?.length]).toEqual([0, RETAINED.length]);
  });

  it.each(['before', 'after'])(
    'is told from others across a restore, if the truncation comes %s it',
    async (when) => {
      const old = await started(3);
      await old.measure(19);
      const lacksOne = await old.follow();
      await old.measure(1);
      const hasAll = await old.follow();
      if (when === 'before') await old.truncate();
      const restored = await started(2);
      expect(await restored.command('restore', await old.backUp())).toMatchObject({ exitCode: 0 });
      if (when === 'after') await restored.truncate();
      const again = await started(1);
      expect(await again.command('restore', await restored.backUp())).toMatchObject({ exitCode: 0 });

      for (const { follow } of [restored, again]) {
        expect((await follow(hasAll.checkpoint)).revisions).toEqual(RETAINED);
        expect((await follow(await offerOf(follow(lacksOne.checkpoint)))).revisions).toEqual(RETAINED);
      }
    },
  );

  it('stops an Emmett processor, which must not take the offer', async () => {
    const { node, measure, truncate } = await started(1);
    const store = getRingfoldEventStore(node.address, { aggregates: ['meter'] });
    onTestFinished(() => store.close());
    const catchUp = () => {
      const consumer = store.consumer({ continueAfterRestore: true });
      consumer.reactor({ processorId: 'mail', eachMessage: () => undefined });
      return Promise.all([consumer.start(), consumer.whenCaughtUp().finally(() => consumer.stop())]);
    };
    await catchUp();
    await measure(20);
    await truncate();
    await expect(catchUp()).rejects.toThrow(/has missed events.*startFrom: 'END'/);
  });
});
