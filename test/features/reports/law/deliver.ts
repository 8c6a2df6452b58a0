/** Delivers the inputs of many trials to one node. Their records share the files of each round. */
import { seededPrng } from '../../../support/seeds.js';
import { table } from '../../../support/shop-exports.js';
import type { TrackedShop } from '../../../support/tracked-shop.js';
import { signed } from '../../../support/vendor-deliveries.js';
import { WAIT_MS_MAX } from '../../../support/wait-until.js';
import {
  type FilePart,
  type Input,
  LATER_ROUNDS,
  REPAIR_ROUND,
  ROUNDS,
  type Trial,
  type Webhook,
} from './trial.js';

/** Imports, and trials with their calls, that run side by side. */
const LANES = 6;
const PATIENTLY = { deadlineMs: WAIT_MS_MAX };
const SECRET = 'the secret of all vendors';
const TOO_EARLY = 'too early';
/** These name a sale only by its id, so they need it to be stored. */
const DEPENDENT_TOPICS = /^(?:charge\.dispute\.|charge\.refund\.|refund\.|orders\/delete$|order\.deleted$)/;
const WEBHOOK_ATTEMPTS_MAX = 50;

type Sender = Pick<Webhook, 'vendor' | 'shop'>;
type Task = () => Promise<unknown>;

/** Creates the keys that the planned webhooks need, and that do not exist yet. */
export async function connectVendors(shop: TrackedShop, trials: readonly Trial[]): Promise<void> {
  const webhooks = trials.flatMap(({ deliveries }) =>
    deliveries.flatMap(({ input }) => (input.kind === 'webhook' ? input : [])),
  );
  const existing = (await shop.admin.writeKeys.list()).map(({ name }) => name);
  for (const [name, [first]] of Map.groupBy(webhooks, keyOf))
    if (!existing.includes(name)) await connect(shop, first!);
}

export async function connect(shop: TrackedShop, sender: Sender): Promise<void> {
  await shop.connect(keyOf(sender), { vendor: sender.vendor, shop: sender.shop }, SECRET);
}

export function keyOf({ vendor, shop = 'main' }: Sender): string {
  return `${vendor}-${shop}`;
}

export async function deliver(shop: TrackedShop, trials: readonly Trial[], round: number): Promise<void> {
  const manner = [...ROUNDS, ...LATER_ROUNDS][round];
  const run = manner === 'at once' ? atOnce : inTurn;
  const inputsOf = ({ deliveries }: Trial) =>
    deliveries.filter((one) => one.round === round).map(({ input }) => input);
  for (const { log } of trials) log.push(`round ${round}, ${manner}:`);
  const parts = trials.flatMap((trial) => {
    const distinct = new Map(inputsOf(trial).map((input) => [JSON.stringify(input), input]));
    return [...distinct.values()].flatMap((part) => (part.kind === 'file' ? { trial, part } : []));
  });
  // A file's place in its round must not depend on the other files, or a trial could not be repeated alone.
  const files = Map.groupBy(parts, ({ trial, part }) => {
    const own = trial.warnings?.has(part) ? JSON.stringify(part.records) : '';
    return seededPrng(round, ...Buffer.from(part.vendor + part.options + own)).float();
  });
  const imports = [...files]
    .sort(([one], [other]) => one - other)
    .map(
      ([, file]) =>
        () =>
          importFile(shop, file, round),
    );
  const calls = trials.map(
    (trial) => () =>
      run(inputsOf(trial).flatMap((input) => (input.kind === 'file' ? [] : () => call(shop, trial, input)))),
  );
  await run([() => inLanes(imports, manner === 'at once' ? LANES : 1), () => inLanes(calls, LANES)]);
}

async function inLanes(tasks: readonly Task[], laneCount: number): Promise<void> {
  const waiting = tasks.values();
  await Promise.all(Array.from({ length: laneCount }, () => inTurn(waiting)));
}

async function atOnce(tasks: readonly Task[]): Promise<void> {
  await Promise.all(tasks.map((task) => task()));
}

async function inTurn(tasks: Iterable<Task>): Promise<void> {
  for (const task of tasks) await task();
}

export async function importFile(
  shop: TrackedShop,
  file: readonly { trial: Trial; part: FilePart }[],
  round: number,
): Promise<void> {
  const { format, options } = file[0]!.part;
  const records = file.flatMap(({ part }) => part.records);
  const text = format === 'json' ? JSON.stringify(records) : table(records.map(Object));
  const { exitCode, output, failed, removedEvents, reconciliation } = await shop.import(
    text,
    ...options,
    '--keep-going',
  );
  const remarks: { code: string }[] = reconciliation?.remarks ?? [];
  for (const { trial, part } of file) {
    trial.log.push(JSON.stringify(part));
    trial.warnings?.get(part)?.push(...remarks.map(({ code }) => code));
  }
  // Exit code 1 also reports records of removed persons, which are meant to be dropped.
  if (exitCode === 0 || (exitCode === 1 && failed === 0 && removedEvents > 0)) return;
  const badLines: string[] = output.split('\n').filter((line: string) => line.includes('badLine'));
  if (badLines.length === 0) for (const { trial } of file) trial.faults.push(`import failed: ${output}`);
  for (const line of badLines) {
    const named = file.filter(({ trial }) => trial.marks.some((mark) => line.includes(mark)));
    // A provider's money may equal stored money before the shop has supplied the proof. The import then refuses to guess.
    const mayLackProof =
      round < REPAIR_ROUND && named.length > 0 && / from (?:tracking|shopify) .*--on-overlap/.test(line);
    if (mayLackProof)
      for (const { trial, part } of named) trial.deliveries.push({ round: REPAIR_ROUND, input: part });
    else (named[0] ?? file[0]!).trial.faults.push(`import failed: ${line}`);
  }
}

/** Returns the answer as the log shows it. */
export async function call(
  shop: TrackedShop,
  trial: Trial,
  input: Exclude<Input, FilePart>,
): Promise<string> {
  const answer = await send(shop, input, trial.warnings?.get(input)).catch((error: unknown) => {
    trial.faults.push(`${input.kind} failed: ${error}`);
    return error;
  });
  if (answer === TOO_EARLY) trial.deliveries.push({ round: REPAIR_ROUND, input });
  trial.log.push(`${JSON.stringify(input)} -> ${answer}`);
  if (input.kind === 'webhook') trial.warnings?.get(input)?.push(...(await warningsAbout(shop, input)));
  return String(answer);
}

async function warningsAbout({ admin }: TrackedShop, webhook: Webhook): Promise<string[]> {
  const { id } = webhook.payload as { id: number };
  const listed = await admin.writeKeys.warnings(keyOf(webhook));
  return listed.filter(({ excerpt }) => excerpt.includes(String(id))).map(({ reason }) => reason);
}

/** @param codes gets the warnings of a report or an append */
async function send(shop: TrackedShop, input: Exclude<Input, FilePart>, codes?: string[]): Promise<string> {
  switch (input.kind) {
    case 'webhook':
      return await postWebhook(shop, input);
    case 'link':
      await create(shop, [input.accountId, input.email]);
      await shop.client.link(input.accountId, input.email, PATIENTLY);
      return 'linked';
    case 'link-guest': {
      const { customerId } = await shop.client.identify({ email: input.email }, PATIENTLY);
      await create(shop, [input.accountId]);
      await shop.client.link(input.accountId, customerId!, PATIENTLY);
      return `linked ${customerId}`;
    }
    case 'identify':
      return (await shop.client.identify({ customerId: input.accountId, email: input.email }, PATIENTLY))
        .status;
    case 'report': {
      const { status, customerId, warnings } = await shop.client.report(input.report, PATIENTLY);
      codes?.push(...warnings.map(({ code }) => code));
      return [status, customerId, ...warnings.map(({ code }) => code)].join(' ');
    }
    case 'append': {
      const { warnings = [] } = await shop.client.append(input.customerId, [...input.events], PATIENTLY);
      codes?.push(...warnings.map(({ code }) => code));
      return ['appended', ...warnings.map(({ code }) => code)].join(' ');
    }
    case 'alias': {
      const { userId, previousId } = input;
      await create(shop, [previousId]);
      return await post(shop, 'alias', { userId, previousId }, shop.serverKey);
    }
    case 'message':
      return await post(
        shop,
        input.route,
        input.message,
        input.isFromBrowser ? shop.browserKey : shop.serverKey,
      );
  }
}

/** Only customers that exist can be linked. */
async function create({ client }: TrackedShop, customerIds: readonly string[]): Promise<void> {
  for (const id of customerIds)
    await client.append(id, [{ type: 'tagged', data: { tag: 'member' } }], PATIENTLY);
}

async function postWebhook(shop: TrackedShop, webhook: Webhook, attempt = 1): Promise<string> {
  const { vendor, topic, payload, triggeredAtMs } = webhook;
  const { status, body } = await shop.deliver(
    keyOf(webhook),
    signed(vendor, topic, payload, SECRET, triggeredAtMs),
  );
  const answer = JSON.stringify(body);
  // These webhooks are too old to wait for their sales. The rejection asks to send them again.
  if (DEPENDENT_TOPICS.test(topic) && body.result === 'rejected') return TOO_EARLY;
  if (status === 503 && attempt < WEBHOOK_ATTEMPTS_MAX) return await postWebhook(shop, webhook, attempt + 1);
  if (status !== 200 || body.result === 'rejected') throw new Error(answer);
  return answer;
}

async function post(shop: TrackedShop, route: string, message: object, key: string): Promise<string> {
  const { status, body } = await shop.post(route, message, key);
  // A request can outlast the node's deadline on a busy machine. Every library then sends it again.
  if (status === 503) return await post(shop, route, message, key);
  if (status !== 200 || body.rejected?.length > 0) throw new Error(JSON.stringify(body));
  return 'accepted';
}
