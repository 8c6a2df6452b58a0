import { randomUUID } from 'node:crypto';
import { describe, expect, it, vi } from 'vitest';
import { connectDatabase } from '../../support/postgres-node.js';
import { canRunScenes, OutageScene, ROUTES, until } from './outage-scene.js';

vi.setConfig({ maxConcurrency: 10 });

/** A prepared statement travels without its text, so these are values that `appendToAll` writes and reads. */
const WRITE = '"tag":"round-';
const READ = '-round-';

describe.runIf(canRunScenes).concurrent('nodes on PostgreSQL', () => {
  it.for(ROUTES)(
    'acknowledge nothing whose wait for the standby was cancelled, %s',
    async (route, context) => {
      const scene = await new OutageScene(context).start(route, { server: ['client_min_messages=error'] });
      let [customerId, appendId, answerCount] = ['', '', 0];
      const append = () =>
        scene.client
          .append(customerId, { type: 'tagged', data: { tag: 'once' } }, { appendId })
          .finally(() => answerCount++);
      const cancelWaits = async () => {
        const cancel = "select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'";
        return (await scene.operator.query(cancel)).rowCount!;
      };
      const storedCount = async () =>
        (await scene.operator.query('select from ringfold.events where customer_id = $1', [customerId]))
          .rowCount;
      let first: Promise<unknown> | undefined;
      // A node cannot renew its lease without the standby. If the lease ends before the append is written, begin again.
      do {
        await scene.set('synchronous_standby_names', '');
        await first;
        [customerId, appendId, answerCount] = [randomUUID(), randomUUID(), 0];
        await scene.set('synchronous_standby_names', 'gone');
        await until(
          async () => (await scene.sessions("wait_event = 'SyncRep'")).length > 0,
          'a waiting commit',
        );
        first = append();
        for (let round = 0; round < 8 && (await storedCount()) === 0; round++)
          await until(async () => (await cancelWaits()) > 0, 'a commit');
      } while ((await storedCount()) === 0);
      const repeated = append();
      for (let round = 0; round < 8; round++)
        await until(async () => (await cancelWaits()) > 0, 'another commit');
      const earlyCount = answerCount;
      await scene.set('synchronous_standby_names', '');
      await Promise.all([first, repeated]);
      expect([earlyCount, await storedCount()]).toEqual([0, 1]);
    },
  );

  it.for(ROUTES)('replace a single connection that goes silent, %s', async (route, context) => {
    const scene = await new OutageScene(context).start(route);
    for (const statement of ['set beat', WRITE, READ]) {
      let hasReplaced = false;
      void scene.wire.silenceAt(statement).then(() => {
        hasReplaced = true;
      });
      await scene.appendToAll();
      await until(() => hasReplaced, `the end of the connection for ${statement}`);
    }
    await scene.appendToAll();
    await scene.expectEachAppendStoredOnce();
    expect(scene.logLines.join('\n')).toContain('a connection has gone silent');
    // The server keeps no process for a connection that the nodes have given up.
    if (route === 'directly') await until(() => scene.wire.silencedCount === 0, 'the end of the sessions');
  });

  it.for(ROUTES)(
    'free the locks of a statement whose last message never arrives, %s',
    async (route, context) => {
      const scene = await new OutageScene(context).start(route);
      const SYNC_MESSAGE_BYTES = 5;
      await Promise.all([scene.wire.silenceAt('set beat', SYNC_MESSAGE_BYTES), scene.appendToAll()]);
      await until(() => scene.wire.silencedCount === 0, 'the end of the session');
      await scene.appendToAll();
      await scene.untilStatus(/^0 /);
    },
  );

  it('replace broken connections although the server hides its activity', async (context) => {
    const scene = await new OutageScene(context).start('directly');
    await scene.operator.query('revoke select on pg_stat_activity from public');
    void scene.wire.silenceAt(WRITE);
    const appended = scene.appendToAll();
    await until(() => scene.wire.silencedCount === 1, 'the write');
    scene.wire.cut();
    await appended;
    await scene.expectEachAppendStoredOnce();
  });

  it('follow the address while the former primary still waits for its promoted standby', async (context) => {
    const scene = await new OutageScene(context).start('directly');
    const standby = await scene.addSynchronousStandby();
    await (await scene.connectTo(standby)).query('select pg_promote()');
    const meanwhile = scene.appendToAll();
    await until(async () => (await scene.sessions("wait_event = 'SyncRep'")).length > 2, 'waiting commits');
    scene.server = standby;
    await meanwhile;
    await scene.expectEachAppendStoredOnce();
  });

  it('stop logging in while earlier logins wait for a system catalog', async (context) => {
    const { server, operator } = await new OutageScene(context).start('directly');
    const database = connectDatabase(`${server.url}?connect_timeout=1`);
    context.onTestFinished(() => database.close());
    const outcome = () => database.reads.query('select 1').then(String, String);
    await operator.query('begin; lock table pg_db_role_setting');
    await until(async () => (await outcome()).includes('has not finished earlier logins'), 'the refusal');
    await operator.query('commit');
    await until(async () => (await outcome()) === '1', 'an answer');
  });
});
