import { useLayoutEffect } from 'preact/hooks';
import { ask, customerPath, type SegmentMembers, type SegmentNames, segmentPath } from '../../api.js';
import { printable } from '../../format.js';
import { useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import { useSession } from '../../session.js';
import { type LoadedPerson, shownProfile } from './load-person.js';

/** Says which mailing lists lack an address of the page. It asks the lists, so that the two cannot disagree. */
export function UncoveredAddresses({ person }: { person: LoadedPerson }) {
  const profile = shownProfile(person, useSession());
  const loaded = useResource(person.customerId, { load: loadEntries });
  useLayoutEffect(loaded.reload, [person]);
  const entries = (loaded.isCurrent && loaded.value) || [];
  return (
    <>
      {(['email', 'phone'] as const).map((field) => {
        const address = profile[field];
        const names = entries.filter((entry) => !entry[field]).map(({ segment }) => `“${segment}”`);
        if (address === undefined || names.length === 0) return null;
        return (
          <p key={field} class="notice warning">
            The consent does not cover {printable(address)}, so it is not on the list of {names.join(', ')}.
          </p>
        );
      })}
    </>
  );
}

/** Returns the person's entry in each of its segments. The card of the segments reports a failure. */
async function loadEntries(customerId: string) {
  const { segments } = await ask<SegmentNames>(`${customerPath(customerId)}/segments`);
  const entriesIn = async (segment: string) => {
    const { members } = await ask<SegmentMembers>(
      withQuery(`${segmentPath(segment)}/members`, { customerId }),
    );
    return members.map((member) => ({ ...member, segment }));
  };
  return (await Promise.all(segments.map(entriesIn))).flat();
}
