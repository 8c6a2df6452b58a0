import type { CallOptions, Client } from '../../../client/types.js';
import type { StoredStreams } from '../compare/stored-streams.js';
import type { ImportTarget } from '../import-target.js';
import type { PeopleChecks } from '../write/guarded-writes.js';
import { AddressHolders } from './address-claims.js';
import { BuyerStage } from './buyer-stage.js';
import { EvidenceFinder } from './candidate-customers.js';
import { MatchStage } from './default-ids.js';
import { ExportedIdentities } from './exported-identities.js';
import { RecordNames } from './identifier-lookup.js';
import { Identities } from './identities.js';
import { IdentifyStage } from './opaque-ids.js';
import { PersonResolver, type ResolverOptions } from './person-resolver.js';
import type { ResolveOutput, ResolveResult } from './resolve-result.js';
import { GlobalIdStage } from './shopify-global-ids.js';
import { ChargeStage } from './stripe-payers.js';
import { SuppressStage } from './suppress-stage.js';
import { Suppressions } from './suppressions.js';

interface Parts {
  /** Undefined in a dry run that reaches no node. */
  readonly client: Client | undefined;
  readonly people: PeopleChecks | undefined;
  readonly callOptions: CallOptions;
  readonly streams: StoredStreams;
  readonly output: ResolveOutput;
}

interface Options extends ResolverOptions {
  readonly source: string;
  readonly dryRun?: boolean;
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
export function peopleTarget(sender: ImportTarget, parts: Parts, options: Options): ImportTarget {
  const { people, output, streams } = parts;
  const target = resolvingTarget(new ChargeStage(sender, output.result.remarks), parts, options);
  if (people === undefined) return target;
  const withStoredIds = new GlobalIdStage(target, output, people.identities, streams);
  return new BuyerStage(withStoredIds, output, people, options.identify === true);
}

function resolvingTarget(
  sender: ImportTarget,
  { client, people, callOptions, streams, output }: Parts,
  options: Options,
): ImportTarget {
  const { source, identify, onRemoved, asOf } = options;
  const { remarks } = output.result;
  const resolver = new PersonResolver(remarks, people?.identities, options);
  if (client === undefined || people === undefined) return new MatchStage(sender, output, resolver);
  const { identities, suppressions } = people;
  const finder = new EvidenceFinder(client, callOptions, streams);
  const unidentified = new SuppressStage(
    new ExportedIdentities(sender, output, identities),
    output,
    identities,
    suppressions,
  );
  if (identify !== true) {
    const holders = new AddressHolders(identities, streams, remarks, asOf !== undefined);
    return new MatchStage(unidentified, output, resolver, { finder, suppressions, holders });
  }
  const names = new RecordNames(identities, streams, remarks, source);
  return new IdentifyStage(unidentified, output, {
    identities,
    suppressions,
    names,
    finder,
    resolver,
    sender,
    onRemoved,
  });
}
