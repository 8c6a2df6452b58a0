/** A process that simulates the seeds that it is sent, one after the other. */
import { worldNamed } from '../named-worlds.js';
import { ringfoldSubject } from '../ringfold-subject.js';
import { simulate } from '../simulation.js';
import type { SeedOrder, SeedReport } from './protocol.js';

process.on('message', async ({ seed, world }: SeedOrder) => {
  const before = process.cpuUsage();
  const adjust = world === undefined ? undefined : worldNamed(world);
  const result = await simulate(seed, { subject: ringfoldSubject(), adjust });
  const { user, system } = process.cpuUsage(before);
  const report: SeedReport = { result, cpuMs: (user + system) / 1000 };
  process.send!(report);
});
process.on('disconnect', () => process.exit(0));
// On Ctrl-C the worker finishes its seed, and the coordinator sends no other.
process.on('SIGINT', () => undefined);
