/** The shortest story of gossip, over UDP. test/ports/membership-swim.gate.test.ts has the whole contract. */
import { expect, it } from 'vitest';
import { profileOf, startAll, untilAgreed, untilHealth, useWorld } from '../../ports/membership/nodes.js';
import { SwimWorld } from './swim-world.js';

const world = useWorld(() => new SwimWorld());

it('nodes find each other through one address, and notice a crash', async () => {
  const profiles = [profileOf('a'), profileOf('b'), profileOf('c')];
  const [a, b, c] = await startAll(world(), profiles);
  await untilAgreed([a, b, c!], profiles);
  expect(b.members().map(({ nodeId }) => nodeId)).toEqual(['a', 'c']);
  await world().crash(c!);
  for (const survivor of [a, b]) await untilHealth(survivor, 'c', 'failed');
});
