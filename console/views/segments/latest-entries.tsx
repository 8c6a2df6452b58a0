import { useRef } from 'preact/hooks';
import {
  ApiError,
  ask,
  type Person,
  personPath,
  type RecordedEvent,
  type Segment,
  type SegmentMembers,
  segmentPath,
  unlessMissing,
} from '../../api.js';
import { BACKFILL_CAUSES } from '../../event-words.js';
import { latestEvents, SEGMENTS_AGGREGATE } from '../../feed.js';
import { printable, profileText, rawText, timeText, valueAt } from '../../format.js';
import { Card, Progress, Table } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { customerLink, withQuery } from '../../route.js';
import { may, type Session } from '../../session.js';

const ENTRIES_MAX = 5;
const REFRESH_MS = 3000;
/** A search can take the node seconds, so the next one waits this many times as long. */
const PAUSE_FACTOR = 20;

interface Entry {
  readonly event: RecordedEvent;
  readonly name: string | undefined;
}

/** A mask hides which segment an event is about. */
export function maySeeEntries(session: Session): boolean {
  return may(session, 'read', SEGMENTS_AGGREGATE) && !session.rights?.masked;
}

/** Who has entered since the conditions were saved. Earlier events may belong to a deleted segment of the same name. */
export function LatestEntries({ segment: { name, definedAt } }: { segment: Segment }) {
  const search = useRef<{ events: readonly RecordedEvent[]; isSample: boolean; againAtMs: number }>(
    undefined,
  );
  const load = async () => {
    const startedAtMs = performance.now();
    if (search.current === undefined || startedAtMs >= search.current.againAtMs) {
      const found = await searchEntries(name, definedAt);
      search.current = {
        ...found,
        againAtMs: startedAtMs + PAUSE_FACTOR * (performance.now() - startedAtMs),
      };
    }
    const { events, isSample } = search.current;
    // The persons are read every time, so that a removed one disappears before the next search.
    return { entries: (await Promise.all(events.map((event) => entryOf(name, event)))).flat(), isSample };
  };
  const list = useResource(name, { load, refreshMs: REFRESH_MS });
  const { entries, isSample } = list.value ?? {};
  return (
    <Card title="Latest entries" aside={isSample && 'A sample: only recent events were searched'}>
      <Progress of={list} />
      {entries?.length === 0 && (
        <p class="none spaced">
          {isSample ? 'Nobody has entered recently.' : 'Nobody has entered since the conditions were saved.'}
        </p>
      )}
      {entries !== undefined && entries.length > 0 && (
        <div class="people">
          <Table
            rows={entries}
            keyOf={({ event }) => rawText([event.customerId, event.revision])}
            columns={{
              Person: ({ event, name }) => (
                <a class="person" href={customerLink(event)}>
                  <strong>{name ?? printable(event.customerId)}</strong>
                </a>
              ),
              // No address is shown, because the profile's may not be the one that the segment's consents cover.
              Customer: ({ event }) => printable(event.customerId),
              Entered: ({ event }) => (
                <>
                  <time dateTime={event.recordedAt}>{timeText(event.recordedAt)}</time>
                  <small>{BACKFILL_CAUSES.get(rawText(valueAt(event.data, 'cause')))}</small>
                </>
              ),
            }}
          />
        </div>
      )}
    </Card>
  );
}

async function searchEntries(segment: string, definedAt: string) {
  const { events, isComplete } = await latestEvents({
    aggregate: SEGMENTS_AGGREGATE,
    type: ['entered', 'backfill-entered'],
    where: [{ path: ['data', 'segment'], value: segment }],
    limit: ENTRIES_MAX,
  });
  const isCurrent = ({ recordedAt }: RecordedEvent) => Date.parse(recordedAt) >= Date.parse(definedAt);
  return { events: events.filter(isCurrent), isSample: !isComplete };
}

/** A member has the name that the list of members gives it. With a consent, that may not be the profile's. */
async function entryOf(segment: string, event: RecordedEvent): Promise<Entry[]> {
  const { customerId } = event;
  const path = withQuery(`${segmentPath(segment)}/members`, { customerId });
  const [member] = (await ask<SegmentMembers>(path).catch(unlessRefused))?.members ?? [];
  if (member !== undefined) return [{ event, name: member.name && printable(member.name) }];
  const person = await ask<Person>(personPath(customerId)).catch(unlessMissing);
  if (person === undefined) return [];
  return [{ event, name: profileText(person.state, 'name') }];
}

/** The list of members also leaves out a person who cannot be evaluated. */
function unlessRefused(error: unknown): undefined {
  if (!(error instanceof ApiError) || error.retryable) throw error;
}
