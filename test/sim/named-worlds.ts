import type { FaultProfile } from './fault-profile.js';
import * as WORLDS_BY_NAME from './worlds.js';

/** Changes what a seed drew. A failing seed is repeated with the name of this function. */
export type World = (profile: FaultProfile) => FaultProfile;

const WORLDS: readonly World[] = Object.values(WORLDS_BY_NAME);
export type WorldName = keyof typeof WORLDS_BY_NAME;
export const WORLD_NAMES: readonly string[] = WORLDS.map(({ name }) => name);
const BETWEEN_NAMES = '+';

/** Returns a world that applies these in order, and has all their names. */
export function together(...worlds: readonly World[]): World {
  const all: World = (drawn) => worlds.reduce((profile, world) => world(profile), drawn);
  return Object.defineProperty(all, 'name', { value: worlds.map(({ name }) => name).join(BETWEEN_NAMES) });
}

/** Returns undefined for an unknown name. */
export function worldNamed(name: string): World | undefined {
  const worlds = name.split(BETWEEN_NAMES).map((part) => WORLDS.find((world) => world.name === part));
  return worlds.every((world) => world !== undefined) ? together(...worlds) : undefined;
}
