import type { Command } from 'commander';
import { PEOPLE_KINDS, type PeopleEntry } from '../../core/access/account.js';

export type PeopleOptions = Partial<Record<PeopleEntry['kind'], string[]>>;

export function parseNames(text: string, before: string[] = []): string[] {
  return [...before, ...text.split(',').map((name) => name.trim())];
}

export function addPeopleOptions(command: Command): Command {
  // The name of a group from LDAP contains commas.
  const one = (text: string, before: string[] = []) => [...before, text];
  return command
    .option('--email <addresses>', 'sign-in to the console for these people', parseNames)
    .option('--group <name>', 'sign-in for the members of this group; repeatable', one)
    .option('--domain <domains>', 'sign-in for all addresses of these domains', parseNames);
}

/** Undefined if none of the options is given. */
export function peopleIn(options: PeopleOptions): PeopleEntry[] | undefined {
  const people = PEOPLE_KINDS.flatMap((kind) => (options[kind] ?? []).map((name) => ({ kind, name })));
  return people.length === 0 ? undefined : people;
}
