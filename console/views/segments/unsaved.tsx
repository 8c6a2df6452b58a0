/** The segments that the user has edited, but not saved. */
import type { Segment } from '../../api.js';
import { Drafts } from '../../drafts.js';
import { linkTo } from '../../route.js';
import type { Draft, GroupDraft } from './draft.js';

const CONTACT_PATH = /(^|\.)(name|email|phone|street)$/i;

export interface SegmentEdit {
  /** The name of a new segment, as it was typed. */
  readonly title: string;
  readonly conditions: GroupDraft;
  /** The version that the edit began with. */
  readonly original?: Pick<Segment, 'version' | 'definedAt'>;
}

/** By the segment's name, which is empty for a new one. */
export const segmentEdits = new Drafts<SegmentEdit>('segment', ({ conditions }) => namesContact(conditions));

/** Such a condition is likely about one person. */
function namesContact(draft: Draft): boolean {
  if ('parts' in draft) return draft.parts.some(namesContact);
  if ('filters' in draft) return draft.filters.some(({ path }) => CONTACT_PATH.test(path));
  return 'path' in draft && CONTACT_PATH.test(draft.path);
}

/** @param name the segment whose page is open. Empty: the list of all */
export function UnsavedSegments({ name }: { name: string }) {
  const names = segmentEdits
    .all()
    .flatMap(({ key: [edited] }) => (name === '' || edited === name ? edited : []));
  return (
    <>
      {names.map((edited) => (
        <p key={edited} class="notice warning">
          You have an unsaved draft of{' '}
          <a href={linkTo('segments', edited, edited === '' ? { new: true } : { edit: true })}>
            {edited || 'a new segment'}
          </a>
          .
        </p>
      ))}
    </>
  );
}
