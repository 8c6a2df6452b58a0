import { useLayoutEffect, useRef } from 'preact/hooks';
import { printable } from '../../format.js';
import { type Choices, choiceAt, choicesFor, eventLabel, TRAITS_PATH, typeInOtherCase } from './choices.js';
import { groupWord, NET_SALES } from './condition-words.js';
import { Currency, Input, RemoveButton, Select } from './controls.js';
import {
  type ConsentDraft,
  type Draft,
  type EventDraft,
  type GroupDraft,
  hasCurrency,
  newTest,
  type SalesDraft,
  type StateDraft,
} from './draft.js';
import { EventCondition, TimeWindow } from './event-condition.js';
import { TestList } from './test-fields.js';

/** Deeper groups do not fit a page. A condition that has them can still be edited. */
const OFFERED_DEPTH_MAX = 3;
/** The beginning of a path, to which the user adds the name. */
const ANOTHER_TRAIT = `${TRAITS_PATH}.`;
const GROUPS = (['all', 'any'] as const).flatMap((kind) =>
  [false, true].map((isNegated) => ({ kind, isNegated })),
);

type Leaf = Exclude<Draft, GroupDraft>;
/** An empty name stands for a path or an event type that is typed. */
type Subject = readonly [kind: Leaf['kind'], aggregate: string, name: string];

interface DraftProps<Edited> {
  draft: Edited;
  choices: Choices;
  onChange(draft: Edited): void;
}

export function newGroup(choices: Choices, kind: GroupDraft['kind'] = 'all'): GroupDraft {
  return { kind, isNegated: false, parts: [firstLeaf(choices)] };
}

function firstLeaf(choices: Choices): Leaf {
  if (choices.hasNetSales) return newLeaf(['netSales', '', ''], choices);
  const { name = 'customer', values = [] } = choices.aggregates[0] ?? {};
  return newLeaf(['state', name, values[0]?.path ?? ''], choices);
}

function newLeaf([kind, aggregate, name]: Subject, choices: Choices): Leaf {
  const currency = choices.currencies[0]!;
  if (kind === 'consent') return { kind, isNegated: false, purpose: choices.purposes?.[0] ?? '' };
  if (kind === 'known') return { kind, isNegated: false };
  if (kind === 'netSales') return { kind, currency, tests: [newTest({ kind: 'money' })] };
  if (kind === 'did')
    return { kind, isNegated: false, aggregate, type: name, filters: [], tests: [], currency };
  const choice = choiceAt(choicesFor(choices, aggregate)?.values, name);
  return { kind, aggregate, path: name, currency, tests: [newTest(choice)] };
}

/** A group of conditions, each as a sentence of fields. */
export function Group({ draft, choices, onChange, depth = 1 }: DraftProps<GroupDraft> & { depth?: number }) {
  const { parts } = draft;
  const list = useRef<HTMLOListElement>(null);
  const adder = useRef<HTMLButtonElement>(null);
  const countBefore = useRef(parts.length);
  // The focus goes to a new condition, and does not vanish with a removed one.
  useLayoutEffect(() => {
    if (parts.length > countBefore.current) list.current?.lastElementChild?.querySelector('select')?.focus();
    countBefore.current = parts.length;
  }, [parts.length]);
  const setParts = (changed: readonly Draft[]) => onChange({ ...draft, parts: changed });
  const remove = (at: number) => {
    adder.current?.focus();
    setParts(parts.toSpliced(at, 1));
  };
  return (
    <div class="group">
      <div class="sentence">
        {depth === 1 && <span>People who match</span>}
        <Select
          label="How many must hold"
          options={GROUPS.map((group) => [groupWord(group), groupWord(group)])}
          value={groupWord(draft)}
          onChange={(word) => onChange({ ...draft, ...GROUPS.find((group) => groupWord(group) === word) })}
        />
        <span>of these:</span>
      </div>
      <ol ref={list}>
        {parts.map((part, at) => {
          const props = { choices, onChange: (changed: Draft) => setParts(parts.with(at, changed)) };
          return (
            <li key={at} class="part" aria-label={`Condition ${at + 1}`}>
              {'parts' in part ? (
                <Group {...props} draft={part} depth={depth + 1} />
              ) : (
                <Sentence {...props} draft={part} />
              )}
              <RemoveButton
                label={'parts' in part ? 'Remove group' : 'Remove condition'}
                onClick={() => remove(at)}
              />
            </li>
          );
        })}
      </ol>
      <div class="row">
        <button type="button" ref={adder} onClick={() => setParts([...parts, firstLeaf(choices)])}>
          Add condition
        </button>
        {depth < OFFERED_DEPTH_MAX && (
          <button
            type="button"
            onClick={() => setParts([...parts, newGroup(choices, draft.kind === 'all' ? 'any' : 'all')])}
          >
            Add group
          </button>
        )}
      </div>
    </div>
  );
}

function subjectOf(draft: Leaf, choices: Choices): Subject {
  if (!('aggregate' in draft)) return [draft.kind, '', ''];
  const known = choicesFor(choices, draft.aggregate);
  if (draft.kind === 'did') return ['did', draft.aggregate, known?.events.has(draft.type) ? draft.type : ''];
  return ['state', draft.aggregate, known?.values.some(({ path }) => path === draft.path) ? draft.path : ''];
}

function Sentence({ draft, choices, onChange }: DraftProps<Leaf>) {
  const subject = subjectOf(draft, choices);
  const isTyped = useRef(false);
  // A typed name may pass through a listed one, and its field must not vanish then.
  const shown: Subject = isTyped.current && draft.kind !== 'consent' ? [subject[0], subject[1], ''] : subject;
  const isTrait =
    draft.kind === 'state' && draft.aggregate === 'customer' && draft.path.startsWith(ANOTHER_TRAIT);
  const selected = shown[2] === '' && isTrait && choices.hasTraits ? shown.with(2, ANOTHER_TRAIT) : shown;
  const option = (one: Subject, text: string) => (
    <option key={one.join()} value={JSON.stringify(one)}>
      {text}
    </option>
  );
  const choose = (chosen: Subject) => {
    isTyped.current = chosen[2] === '' || chosen[2] === ANOTHER_TRAIT;
    onChange(newLeaf(chosen, choices));
  };
  return (
    <div class="sentence">
      <select
        class="subject"
        aria-label="Subject"
        value={JSON.stringify(selected)}
        onChange={({ currentTarget }) => choose(JSON.parse(currentTarget.value))}
      >
        {(choices.hasNetSales || draft.kind === 'netSales') && option(['netSales', '', ''], NET_SALES)}
        {(choices.purposes || draft.kind === 'consent') && option(['consent', '', ''], 'Current consent')}
        {option(['known', '', ''], 'Identity')}
        {choices.aggregates.map(({ name, values, events, isTracked }) => (
          <>
            <optgroup label={`Values of ${name}`}>
              {values.map(({ path, label }) => option(['state', name, path], label))}
              {name === 'customer' &&
                choices.hasTraits &&
                option(['state', name, ANOTHER_TRAIT], 'Another trait')}
              {option(['state', name, ''], `Another value of ${name}`)}
            </optgroup>
            <optgroup label={isTracked ? 'Tracked events, from a sample' : `Events of ${name}`}>
              {[...events.keys()].map((type) =>
                option(['did', name, type], eventLabel(choicesFor(choices, name), type)),
              )}
              {option(['did', name, ''], `${events.size > 0 ? 'Another event' : 'Event'} of ${name}`)}
            </optgroup>
          </>
        ))}
      </select>
      {draft.kind === 'consent' && <ConsentCondition {...{ draft, choices, onChange }} />}
      {draft.kind === 'known' && (
        <Select
          label="Known or not"
          options={[
            ['known', 'is known'],
            ['anonymous', 'is anonymous'],
          ]}
          value={draft.isNegated ? 'anonymous' : 'known'}
          onChange={(chosen) => onChange({ ...draft, isNegated: chosen === 'anonymous' })}
        />
      )}
      {draft.kind === 'netSales' && <SalesCondition draft={draft} choices={choices} onChange={onChange} />}
      {draft.kind === 'state' && (
        <>
          {shown[2] === '' && (
            <Input
              label="Path"
              placeholder="notes.count"
              value={draft.path}
              onChange={(path) => onChange({ ...draft, path })}
            />
          )}
          <StateCondition {...{ draft, choices, onChange }} />
        </>
      )}
      {draft.kind === 'did' && (
        <>
          {shown[2] === '' && (
            <Input
              label="Type of event"
              placeholder="name of the event"
              value={draft.type}
              onChange={(type) => onChange({ ...draft, type })}
            />
          )}
          <EventCondition {...{ draft, choices, onChange }} />
          <CaseHint {...{ draft, choices, onChange }} />
        </>
      )}
    </div>
  );
}

function CaseHint({ draft, choices, onChange }: DraftProps<EventDraft>) {
  const type = typeInOtherCase(choicesFor(choices, draft.aggregate), draft.type);
  return type === undefined ? null : (
    <small class="case-hint" role="status">
      Names are case-sensitive. Did you mean{' '}
      <button type="button" class="link" onClick={() => onChange({ ...draft, type })}>
        {printable(type)}
      </button>
      ?
    </small>
  );
}

function StateCondition({ draft, choices, onChange }: DraftProps<StateDraft>) {
  const choice = choiceAt(choicesFor(choices, draft.aggregate)?.values, draft.path);
  return (
    <>
      <TestList
        tests={draft.tests}
        choice={choice}
        mayNegate
        mayBeMissing={draft.path.startsWith(TRAITS_PATH)}
        onChange={(tests) => onChange({ ...draft, tests })}
      />
      {hasCurrency(draft) && (
        <Currency
          choices={choices}
          value={draft.currency}
          onChange={(currency) => onChange({ ...draft, currency })}
        />
      )}
    </>
  );
}

function SalesCondition({ draft, choices, onChange }: DraftProps<SalesDraft>) {
  return (
    <>
      <TestList tests={draft.tests} onChange={(tests) => onChange({ ...draft, tests })} />
      <Currency
        choices={choices}
        value={draft.currency}
        onChange={(currency) => onChange({ ...draft, currency })}
      />
      <TimeWindow draft={draft} onChange={onChange} />
    </>
  );
}

function ConsentCondition({ draft, choices, onChange }: DraftProps<ConsentDraft>) {
  return (
    <>
      <Select
        label="Given or not"
        options={[
          ['given', 'is given to'],
          ['not', 'is not given to'],
        ]}
        value={draft.isNegated ? 'not' : 'given'}
        onChange={(chosen) => onChange({ ...draft, isNegated: chosen === 'not' })}
      />
      <Input
        label="Purpose"
        examples={choices.purposes}
        value={draft.purpose}
        onChange={(purpose) => onChange({ ...draft, purpose })}
      />
    </>
  );
}
