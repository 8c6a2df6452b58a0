import type { CallOptions, Client } from '../../../client/types.js';
import type { OnRemoved } from '../choices.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import type { ImportTarget } from '../import-target.js';
import type { PeopleChecks } from '../write/guarded-writes.js';
import { EvidenceFinder } from './evidence.js';
import { ExportedIdentities } from './exported-identities.js';
import { IdentifyingTarget } from './identifying-target.js';
import { Identities } from './identities.js';
import { JoiningTarget } from './joining-target.js';
import { RecordNames } from './named-records.js';
import type { ResolveOutput, ResolveResult } from './resolve-result.js';
import { SuppressingTarget } from './suppressing-target.js';
import { Suppressions } from './suppressions.js';

interface Parts {
  /** Undefined in a dry run that reaches no node. */
  readonly client: Client | undefined;
  readonly people: PeopleChecks | undefined;
  readonly callOptions: CallOptions;
  readonly streams: StoredStreams;
  readonly output: ResolveOutput;
}

interface Options {
  readonly source: string;
  readonly identify?: boolean;
  readonly dryRun?: boolean;
  readonly onRemoved?: OnRemoved;
}

export function peopleChecks(
  client: Client,
  callOptions: CallOptions,
  result: ResolveResult,
  { source, dryRun }: Options,
): PeopleChecks {
  const identities = new Identities(client, callOptions, dryRun === true);
  return { identities, suppressions: new Suppressions(identities, result.remarks, source) };
}

/** Puts the steps that decide on each record's customer in front of the sender. */
export function peopleTarget(
  sender: ImportTarget,
  { client, people, callOptions, streams, output }: Parts,
  { source, identify, onRemoved }: Options,
): ImportTarget {
  if (client === undefined || people === undefined)
    return new JoiningTarget(sender, output, undefined, onRemoved);
  const { identities, suppressions } = people;
  const finder = new EvidenceFinder(client, callOptions, streams);
  const unidentified = new SuppressingTarget(
    new ExportedIdentities(sender, output, identities),
    output,
    identities,
    suppressions,
  );
  if (identify !== true) return new JoiningTarget(unidentified, output, finder, onRemoved);
  const names = new RecordNames(identities, streams, output.result.remarks, source);
  return new IdentifyingTarget(unidentified, output, {
    identities,
    suppressions,
    names,
    finder,
    sender,
    onRemoved,
  });
}
