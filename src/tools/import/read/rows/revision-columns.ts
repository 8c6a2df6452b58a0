import type { Names } from '../../../../sources/columns.js';
import { isList } from '../../../../sources/customer-list-cells.js';
import { plainWord } from '../../../../sources/labels-and-booleans.js';
import type { MappedRecord } from '../../../../sources/mapped-record.js';
import { type Mapping, takesWholeData } from '../../../../sources/mapping.js';
import { type NamedMapping, READY_MAPPING_NAMES } from '../../../../sources/ready/index.js';

/** What event stores call a stream. Case and punctuation do not matter. */
const STREAM_COLUMNS = ['stream_id', 'stream_name', 'stream', 'aggregate_id', 'aggregate_identifier'];
/** Other files use these names for something else, such as a position in a video. */
const VAGUE_COLUMNS = ['revision', 'version', 'position'];
/** What event stores call a revision. The first match counts. */
const REVISION_COLUMNS = [
  'event_number',
  'stream_revision',
  'stream_position',
  'stream_version',
  'aggregate_version',
  'sequence_number',
  ...VAGUE_COLUMNS,
];

/** The columns that order a dump of an event store. */
export interface RevisionColumns {
  readonly revision: Names;
  /** The store's own name for the stream. A customer may have several streams, each with its own revisions. */
  readonly stream: string | undefined;
  /** The mapping does not name the column, so it may turn out to hold something else. */
  readonly isGuessed: boolean;
  /** It was guessed by a name that often means something else. */
  readonly isVague: boolean;
}

/** Whether a mapping can read a dump: it is the user's own, and each record stands for events. */
export function mayReadDump({ name, mapping }: NamedMapping): boolean {
  if (mapping.revision !== undefined) return true;
  return !READY_MAPPING_NAMES.includes(name) && mapping.rowsOf === undefined && !isList(mapping);
}

export function isUsualRevisionName(names: Names): boolean {
  return [names].flat().some((name) => REVISION_COLUMNS.map(plainWord).includes(plainWord(name)));
}

/** Returns undefined if the record is not from an event store. */
export function revisionColumnsOf(record: MappedRecord, mapping: Mapping): RevisionColumns | undefined {
  const { columns } = record;
  const firstOf = (names: readonly string[]) =>
    names.flatMap((name) => columns.placesOf(name)).map((place) => columns.names[place]!)[0];
  if (mapping.revision !== undefined)
    return { revision: mapping.revision, stream: undefined, isGuessed: false, isVague: false };
  const [stream, revision] = [firstOf(STREAM_COLUMNS), firstOf(REVISION_COLUMNS)];
  const isDump = revision !== undefined && (stream !== undefined || takesWholeData(mapping));
  if (!isDump) return undefined;
  return { revision, stream, isGuessed: true, isVague: revision === firstOf(VAGUE_COLUMNS) };
}
