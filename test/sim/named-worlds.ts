import type { FaultProfile } from './fault-profile.js';
import * as CHOSEN_WORLDS from './worlds.js';

/** Changes what a seed drew. Its name is what a failing seed is repeated with. */
export type World = (profile: FaultProfile) => FaultProfile;

/** As before there were any. */
export function withoutSubscribers(profile: FaultProfile): FaultProfile {
  return { ...profile, subscriberCount: 0 };
}

/** As before there were any. */
export function withoutCuts(profile: FaultProfile): FaultProfile {
  return { ...profile, tuning: { ...profile.tuning, retainedEvents: 0 } };
}

export function withoutQuestions(profile: FaultProfile): FaultProfile {
  return { ...profile, askerCount: 0 };
}

/** As before there were any. */
export function withoutConsumers(profile: FaultProfile): FaultProfile {
  return { ...profile, consumerCount: 0 };
}

/** As before any was. */
export function withoutPartitionSplits(profile: FaultProfile): FaultProfile {
  return { ...profile, intervals: { ...profile.intervals, divideMs: 0 } };
}

/** As before there were any. */
export function withoutValues(profile: FaultProfile): FaultProfile {
  return { ...profile, valueClientCount: 0 };
}

const WORLDS: readonly World[] = [
  ...Object.values(CHOSEN_WORLDS),
  withoutConsumers,
  withoutCuts,
  withoutPartitionSplits,
  withoutQuestions,
  withoutSubscribers,
  withoutValues,
];
export type WorldName = keyof typeof CHOSEN_WORLDS;
export const WORLD_NAMES: readonly string[] = WORLDS.map(({ name }) => name);
const BETWEEN_NAMES = '+';

/** One after the other, under all their names. */
export function together(...worlds: readonly World[]): World {
  const all: World = (drawn) => worlds.reduce((profile, world) => world(profile), drawn);
  return Object.defineProperty(all, 'name', { value: worlds.map(({ name }) => name).join(BETWEEN_NAMES) });
}

/** Undefined when there is none of this name. */
export function worldNamed(name: string): World | undefined {
  const worlds = name.split(BETWEEN_NAMES).map((part) => WORLDS.find((world) => world.name === part));
  return worlds.every((world) => world !== undefined) ? together(...worlds) : undefined;
}
