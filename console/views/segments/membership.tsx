/** A person's segments, and the reasons. */
import { useLayoutEffect, useState } from 'preact/hooks';
import {
  ask,
  customerPath,
  type Segment,
  type SegmentExplanation,
  type SegmentList,
  type SegmentNames,
  type SegmentReason,
  segmentPath,
} from '../../api.js';
import { counted, dayText, inWords, shorten, valueAt } from '../../format.js';
import { Dialog } from '../../parts/dialog.js';
import { Card, Progress } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { historyLink, linkTo } from '../../route.js';
import { useSession } from '../../session.js';
import type { LoadedPerson } from '../person/load-person.js';
import type { Choices } from './choices.js';
import { draftWords } from './condition-words.js';
import { type Condition, type Draft, draftOf } from './draft.js';
import { operandWords } from './operands.js';
import { modelChoices } from './use-choices.js';

const EVENTS_MAX = 5;
const VALUE_LENGTH_MAX = 200;

export function Membership({ person }: { person: LoadedPerson }) {
  const { customerId } = person;
  const loaded = useResource(customerId, { load: () => loadSegments(customerId) });
  useLayoutEffect(loaded.reload, [person]);
  const [showsOthers, setShowsOthers] = useState(false);
  const { all = [], own = [], stale = [] } = loaded.value ?? {};
  // A failed segment cannot say who its members are, so it is never hidden among the others.
  const others = all.filter(
    ({ name, status }) => !own.includes(name) && !stale.includes(name) && status !== 'failed',
  );
  const shown = [...all.filter((segment) => !others.includes(segment)), ...(showsOthers ? others : [])];
  if (all.length === 0 && loaded.error === undefined) return null;
  return (
    <Card
      title="Segments"
      aside={
        others.length > 0 && (
          <button
            type="button"
            class="link"
            aria-expanded={showsOthers}
            onClick={() => setShowsOthers(!showsOthers)}
          >
            {showsOthers ? 'Hide' : 'Show'} {counted(others.length, 'other')}
          </button>
        )
      }
    >
      <Progress of={loaded} />
      {loaded.value && shown.length === 0 && <p class="none">In no segment.</p>}
      <ul class="lines">
        {shown.map(({ name, status }) => (
          <li key={name}>
            <a class={own.includes(name) ? undefined : 'muted'} href={linkTo('segments', name)}>
              {name}
            </a>
            {status === 'failed' || stale.includes(name) ? (
              <span class="badge problem">Failed</span>
            ) : (
              <WhyButton
                name={name}
                customerId={customerId}
                label={own.includes(name) ? 'Why?' : 'Why not?'}
              />
            )}
          </li>
        ))}
      </ul>
      {stale.map((name) => (
        <p key={name} class="muted">
          “{name}” is stale: it cannot be evaluated for this person.
        </p>
      ))}
    </Card>
  );
}

async function loadSegments(customerId: string) {
  const [{ segments: listed }, { segments: own, staleSegments: stale = [] }] = await Promise.all([
    ask<SegmentList>('segments'),
    ask<SegmentNames>(`${customerPath(customerId)}/segments`),
  ]);
  // A restricted account's list omits failed segments.
  const unlisted = [...new Set([...own, ...stale])].filter(
    (name) => !listed.some((one) => one.name === name),
  );
  return { all: [...listed, ...unlisted.map((name) => ({ name, status: 'failed' }))], own, stale };
}

function askWhy(name: string, customerId: string): Promise<SegmentExplanation> {
  return ask(`${segmentPath(name)}/why/${encodeURIComponent(customerId)}`);
}

interface WhyProps {
  name: string;
  customerId: string;
}

function WhyButton({ label, ...props }: WhyProps & { label: string }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="link" aria-label={`${props.name}: ${label}`} onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && (
        <Dialog title={`Segment ${props.name}`} onClose={() => setOpen(false)}>
          <Explanation {...props} />
        </Dialog>
      )}
    </>
  );
}

function Explanation({ name, customerId }: WhyProps) {
  const choices = modelChoices(useSession());
  const loaded = useResource(name, { load: () => explain(name, customerId) });
  if (loaded.value === undefined) return <Progress of={loaded} />;
  const { condition, isMember, reason } = loaded.value;
  return (
    <>
      <p>This person is {isMember ? '' : 'not '}in the segment.</p>
      <ul class="reasons">
        <ReasonItem {...{ reason, condition, choices }} />
      </ul>
    </>
  );
}

/** The reasons have the structure of the condition, so both must belong to one version. */
async function explain(name: string, customerId: string) {
  const before = await ask<Segment>(segmentPath(name));
  const explanation = await askWhy(name, customerId);
  if ((await ask<Segment>(segmentPath(name))).version !== before.version)
    throw new Error('the segment has just changed');
  return { ...explanation, condition: before.condition as Condition };
}

/** A sentence mostly says its own `not`. Around a comparison, `not` is a group of its own. */
function withoutAbsorbedNot(
  reason: SegmentReason,
  condition: Condition,
  choices: Choices,
): [SegmentReason, Condition] {
  if (!('not' in condition)) return [reason, condition];
  const negated = condition.not as Condition;
  const isGroup = 'parts' in draftOf(condition, choices) && !('parts' in draftOf(negated, choices));
  return isGroup ? [reason, condition] : withoutAbsorbedNot(reason.parts[0]!, negated, choices);
}

function ReasonItem({
  reason,
  condition,
  choices,
}: {
  reason: SegmentReason;
  condition: Condition;
  choices: Choices;
}) {
  const draft = draftOf(condition, choices);
  const [inner, innerCondition] = withoutAbsorbedNot(reason, condition, choices);
  const parts = [innerCondition[inner.kind]].flat() as Condition[];
  return (
    <li>
      <span
        class={reason.holds ? 'mark good' : 'mark problem'}
        role="img"
        aria-label={reason.holds ? 'True:' : 'False:'}
      >
        {reason.holds ? '✓' : '×'}
      </span>
      <p>{draftWords(draft, choices)}</p>
      {'parts' in draft ? (
        <ul>
          {inner.parts.map((part, at) => (
            <ReasonItem key={at} reason={part} condition={parts[at]!} choices={choices} />
          ))}
        </ul>
      ) : (
        <Findings reason={inner} draft={draft} />
      )}
    </li>
  );
}

function Findings({
  reason: { value, events },
  draft,
}: {
  reason: SegmentReason;
  draft: Exclude<Draft, { parts: unknown }>;
}) {
  return (
    <div class="evidence">
      <strong>{shorten(findingText(value, draft), VALUE_LENGTH_MAX)}</strong>
      {events.slice(0, EVENTS_MAX).map((event) => (
        <a key={`${event.revision} ${event.customerId}`} href={historyLink(event, { at: event.revision })}>
          {inWords(event.type)}, {dayText(event.occurredAt)}
        </a>
      ))}
      {events.length > EVENTS_MAX && <span class="muted">and earlier ones</span>}
    </div>
  );
}

function findingText(value: unknown, draft: Exclude<Draft, { parts: unknown }>): string {
  if (draft.kind === 'known') return value ? 'Known' : 'Anonymous';
  if (value === undefined) return draft.kind === 'consent' ? 'Never given' : 'Not set';
  if (draft.kind === 'consent') return valueAt(value, 'withdrawnAtMs') === undefined ? 'Given' : 'Withdrawn';
  if (draft.kind === 'did' && draft.sum === undefined) return counted(Number(value), 'time');
  return operandWords(value, { kind: draft.tests[0]!.kind, currency: draft.currency });
}
