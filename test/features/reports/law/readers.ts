import { isDeepStrictEqual } from 'node:util';
import type { SegmentMember } from '../../../../src/client/index.js';
import type { CustomerState } from '../../../../src/core/model/index.js';
import { collect } from '../../../support/collect.js';
import type { TrackedShop } from '../../../support/tracked-shop.js';
import { waitUntil } from '../../../support/wait-until.js';

export type Compare = (reader: string, found: unknown, expected: unknown) => void;

/** Returns a function that adds a fault if a reader is wrong about the named person. */
export function comparer(name: string, faults: string[]): Compare {
  return (reader, found, expected) => {
    if (!isDeepStrictEqual(found, expected))
      faults.push(`${reader} of ${name}: ${JSON.stringify(found)}, but right is ${JSON.stringify(expected)}`);
  };
}

export async function membersOf({ client }: TrackedShop, segment: string): Promise<SegmentMember[]> {
  const now = new Date();
  await waitUntil(async () => (await client.segments.get(segment)).asOf >= now, 'the segment is current');
  return await collect(client.segments.members(segment));
}

/** An email address can be a customer id and an identifier, so it can lead to two persons. */
export async function personsNamed({ client }: TrackedShop, name: string) {
  const persons = [await client.person<CustomerState>(name)];
  if (name.includes('@')) persons.push(await client.person<CustomerState>({ email: name }));
  return persons.filter((person) => person !== undefined);
}
