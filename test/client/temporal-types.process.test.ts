import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { ROOT } from '../docs/markdown.js';
import { typeErrors } from '../docs/type-check.js';

/** The repository itself compiles without TypeScript's library for Temporal, and this program with it. */
const PROGRAM = `
import { connect } from 'ringfold';
import { customer, given } from 'ringfold/model';
declare const exact: Temporal.Instant | Temporal.ZonedDateTime;
declare const time: typeof exact | Temporal.PlainDate;
declare const noZone: Temporal.PlainDateTime;
const client = connect('localhost:7400');
const tagged = { type: 'tagged', data: { tag: 'vip' } } as const;
await client.for(customer).append('ana', { ...tagged, occurredAt: time });
await client.get('ana', { atTime: time, occurredBy: time });
await client.identify({ customerId: 'ana' }, { occurredAt: time, asOf: time });
await client.report({ source: 'shop', customerId: 'ana', asOf: time, profile: { registeredAt: time } });
await client.segments.define('recent', { not: { did: 'paid', where: { at: { gte: time } } } });
client.consume('reminders', { from: exact }, () => ({ later: [{ name: 'remind', at: time }] }));
given(customer).when({ ...tagged, occurredAt: time });
// @ts-expect-error
await client.get('ana', { atTime: noZone });
// @ts-expect-error
client.consume('reminders', { from: time }, () => {});
`;

it('the types accept the Temporal values that the client does', async () => {
  // Only a file inside the package can import it by its name.
  const directory = mkdtempSync(join(ROOT, 'dist-test', 'temporal-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'program.ts');
  writeFileSync(path, PROGRAM);
  expect(await typeErrors('program', new Map([[path, 1]]))).toEqual([]);
});
