import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { ask, type Segment, type SegmentList, type SegmentPreview, segmentPath, send } from '../../api.js';
import { counted, peopleText, sentence } from '../../format.js';
import { Card, Failure, Heading, Progress } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { linkTo, navigate } from '../../route.js';
import { mayChange, useSession } from '../../session.js';
import { Group, newGroup } from './builder.js';
import type { Choices } from './choices.js';
import { type Condition, conditionOf, draftOf, type GroupDraft } from './draft.js';
import { Incomplete } from './operands.js';
import { type SegmentEdit, segmentEdits } from './unsaved.js';
import { useSampledChoices } from './use-choices.js';

/** A preview reads many customers, so it waits for a pause in the typing. */
const PREVIEW_DELAY_MS = 350;
const NAME_LENGTH_MAX = 64;

interface EditorProps {
  /** Empty: a new segment. */
  name: string;
  /** Undefined for a new segment, and for one that was deleted during the edit. */
  segment?: Segment;
}

export function SegmentEditor({ name, segment }: EditorProps) {
  const choices = useSampledChoices();
  return (
    <>
      <Heading
        title={name === '' ? 'New segment' : `Edit ${name}`}
        about="People enter and leave it by themselves, as their data changes and time passes."
      />
      {name !== '' && segment === undefined && (
        <p class="notice warning" role="status">
          Somebody has deleted this segment. Saving your draft creates it again.
        </p>
      )}
      {choices.value ? (
        <Form name={name} segment={segment} choices={choices.value} />
      ) : (
        <Progress of={choices} />
      )}
    </>
  );
}

function Form({ name: editedName, segment, choices }: EditorProps & { choices: Choices }) {
  const [resumed] = useState(() => segmentEdits.get([editedName]));
  // A change by somebody else must not replace the version that this edit began with.
  const [edit, setEdit] = useState(() => resumed ?? firstEdit(segment, choices));
  const change = (changes: Partial<SegmentEdit>) => {
    setEdit({ ...edit, ...changes });
    segmentEdits.set([editedName], { ...edit, ...changes });
  };
  const discard = () => segmentEdits.delete([editedName]);
  const { title, conditions: draft, original } = edit;
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const nameField = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => nameField.current?.focus(), []);
  const name = editedName || nameOf(title);
  const maySave = mayChange(useSession(), 'segments');
  const save = async (event: Event) => {
    event.preventDefault();
    if (isBusy) return;
    setBusy(true);
    try {
      await define(name, conditionOf(draft), original);
      discard();
      navigate(linkTo('segments', name));
    } catch (thrown) {
      setError(thrown as Error);
      setBusy(false);
    }
  };
  return (
    <form class="editor" onSubmit={save}>
      <div class="stack">
        {resumed && <p class="muted">This is your unsaved draft. Cancel discards it.</p>}
        {original === undefined && (
          <label class="card name">
            <strong>Name</strong>
            <input
              ref={nameField}
              autocomplete="off"
              maxLength={NAME_LENGTH_MAX}
              placeholder="Lapsed regulars"
              required
              value={title}
              onInput={({ currentTarget }) => change({ title: currentTarget.value })}
            />
            {name !== title && name !== '' && (
              <small>
                It is saved as <code>{name}</code>.
              </small>
            )}
          </label>
        )}
        <Card title="Conditions">
          <Group draft={draft} choices={choices} onChange={(conditions) => change({ conditions })} />
        </Card>
      </div>
      <div class="card stack result">
        <Preview draft={draft} />
        <Failure error={error} />
        <div class="row">
          {maySave && (
            <button type="submit" class="primary" aria-busy={isBusy}>
              Save segment
            </button>
          )}
          <a class="button" href={linkTo('segments', segment?.name)} onClick={discard}>
            Cancel
          </a>
        </div>
      </div>
    </form>
  );
}

function firstEdit(segment: Segment | undefined, choices: Choices): SegmentEdit {
  if (segment === undefined) return { title: '', conditions: newGroup(choices) };
  const { condition, version, definedAt } = segment;
  const draft = draftOf(condition as Condition, choices);
  const conditions: GroupDraft = 'parts' in draft ? draft : { kind: 'all', isNegated: false, parts: [draft] };
  return { title: '', conditions, original: { version, definedAt } };
}

/** `lapsed-regulars` for `Lapsed regulars`. */
function nameOf(title: string): string {
  const letters = title.toLowerCase().replaceAll('ß', 'ss').normalize('NFKD').replace(/\p{M}/gu, '');
  return letters.match(/[a-z0-9]+/g)?.join('-') ?? '';
}

/** The API replaces a segment without asking, so this first checks that it is the one that the person has seen. */
async function define(name: string, condition: Condition, original: SegmentEdit['original']): Promise<void> {
  if (name === '') throw new Error('the name needs a letter from a to z, or a digit');
  const current = (await ask<SegmentList>('segments')).segments.find((one) => one.name === name);
  // After a lost answer, the segment is already as it should be.
  if (current?.status !== 'failed' && JSON.stringify(current?.condition) === JSON.stringify(condition))
    return;
  if (current !== undefined && original === undefined)
    throw new Error(`there is a segment ${name} already: choose another name`);
  // A segment that was deleted and defined again may have the same version.
  if (
    current !== undefined &&
    (current.version !== original?.version || current.definedAt !== original.definedAt)
  )
    throw new Error(
      'somebody has changed this segment meanwhile: Cancel discards your draft, and shows the change',
    );
  await send('PUT', segmentPath(name), { condition });
}

function Preview({ draft }: { draft: GroupDraft }) {
  const { json, missing } = checked(draft);
  const [settled, setSettled] = useState(json);
  useLayoutEffect(() => {
    const timer = setTimeout(() => setSettled(json), PREVIEW_DELAY_MS);
    return () => clearTimeout(timer);
  }, [json]);
  const preview = useResource<SegmentPreview | null>(settled, {
    load: async (text) =>
      text === '' ? null : await send('POST', 'segment-previews', { condition: JSON.parse(text) }),
  });
  const isCurrent = settled === json && preview.isCurrent;
  const problem = missing ?? (isCurrent ? preview.error?.message : undefined);
  const result = problem === undefined ? preview.value : undefined;
  return (
    <div
      class="preview"
      role="status"
      aria-label="Live count"
      aria-busy={problem === undefined && !isCurrent}
    >
      <span class="muted">Matching now</span>
      <strong>{result ? countText(result) : '–'}</strong>
      {result && <div class="share" style={{ '--share': result.matching / Math.max(1, result.sampled) }} />}
      {result && (
        <small>
          {result.isExact
            ? `Counted among all ${counted(result.customers, 'customer')}.`
            : `Estimated: ${result.matching.toLocaleString()} of a sample of ${counted(result.sampled, 'customer')} match.`}
          {result.failed > 0 &&
            ` Left out: ${counted(result.failed, 'customer')} that could not be evaluated.`}
        </small>
      )}
      {result?.warnings?.map((warning) => (
        <p key={warning} class="warning">
          {withoutPlace(warning)}
        </p>
      ))}
      {problem && <p class={missing ? 'muted' : 'danger'}>{withoutPlace(problem)}</p>}
    </div>
  );
}

function withoutPlace(message: string): string {
  return sentence(message.replace(/^condition\S*: /, ''));
}

function countText({ isExact, estimate, matching }: SegmentPreview): string {
  if (isExact) return peopleText(estimate);
  return matching === 0 ? 'Few or none' : `About ${peopleText(estimate)}`;
}

function checked(draft: GroupDraft): { json: string; missing?: string } {
  try {
    return { json: JSON.stringify(conditionOf(draft)) };
  } catch (error) {
    if (error instanceof Incomplete) return { json: '', missing: error.message };
    throw error;
  }
}
