/** Cards for the states that only the model knows: own aggregates, an extension's fields, a replaced customer. */
import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import { ask, type Person, personPath, unlessMissing } from '../../api.js';
import { inWords, pathText, printable, shorten, valueAt } from '../../format.js';
import { Card, Progress } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import { aggregateOf, may, useSession } from '../../session.js';
import { type LoadedPerson, loadOwnState } from './load-person.js';
import { NamedCustomers } from './named-customers.js';
import { addedState, NO_VALUE, stateLines } from './state-lines.js';
import { type StateSource, Why } from './why.js';

const LINES_AT_FIRST = 15;
const TEXT_LENGTH_MAX = 200;

type HeldState = StateSource & { readonly state?: unknown };

/** The summary for a model with its own aggregate `customer`. */
export function OwnState({ person }: { person: LoadedPerson }) {
  const isAllowed = may(useSession(), 'read', 'customer');
  return (
    <Card title="Summary">
      {person.state === undefined ? (
        <p class="none">{isAllowed ? 'No details yet.' : 'Your account may not read customer details.'}</p>
      ) : (
        <StateValues {...person} />
      )}
    </Card>
  );
}

/** The fields that an extension adds to the built-in customer. */
export function AddedFields({ person }: { person: LoadedPerson }) {
  const names = aggregateOf(useSession(), 'customer')?.addedFields ?? [];
  const state = addedState(person.state, names);
  if (stateLines(state).every(({ text }) => text === NO_VALUE)) return null;
  return (
    <Card title="More details">
      <StateValues {...person} state={state} />
    </Card>
  );
}

/** A person who has no events of the aggregate gets no card. */
export function AggregateCard({
  person,
  aggregate,
  aside,
}: {
  person: LoadedPerson;
  aggregate: string;
  aside?: ComponentChildren;
}) {
  const states = useResource(aggregate, { load: () => loadStates(person, aggregate) });
  useLayoutEffect(states.reload, [person]);
  if (!states.value?.length && states.error === undefined) return null;
  return (
    <Card title={inWords(aggregate)} aside={aside}>
      <Progress of={states} />
      {states.value?.map((held) => (
        <div key={held.customerId}>
          {!held.isMerged && <h3 class="holder">As {printable(held.customerId)}</h3>}
          <StateValues {...held} />
        </div>
      ))}
    </Card>
  );
}

/** Returns the person's state, or each customer's if the aggregate is not merged. */
async function loadStates({ customerId, linked }: LoadedPerson, aggregate: string): Promise<HeldState[]> {
  const path = withQuery(personPath(customerId), { aggregate });
  const person = linked && (await ask<Person>(path).catch(unlessMissing));
  if (person?.state !== undefined) return [{ customerId, aggregate, isMerged: true, state: person.state }];
  const customers = person?.customers ?? [{ customerId, state: await loadOwnState(customerId, aggregate) }];
  return customers.flatMap(({ customerId, state }) =>
    state === undefined ? [] : { customerId, aggregate, isMerged: false, state },
  );
}

function StateValues({ state, ...source }: HeldState) {
  const { rights } = useSession();
  const [count, setCount] = useState(LINES_AT_FIRST);
  const lines = stateLines(state);
  return (
    <>
      {lines.length === 0 && (
        <p class="none">{rights?.masked ? 'Hidden from your account.' : 'No values.'}</p>
      )}
      <dl class="facts own-facts">
        {lines.slice(0, count).map(({ name, path, text }) => (
          <div key={pathText(path)}>
            <dt>{shorten(name, TEXT_LENGTH_MAX)}</dt>
            <dd>
              <Why person={source} name={name} path={path}>
                {shorten(text, TEXT_LENGTH_MAX)}
              </Why>
              <NamedCustomers name={path.at(-1) ?? ''} value={valueAt(state, ...path)} />
            </dd>
          </div>
        ))}
      </dl>
      {lines.length > count && (
        <p class="none">
          <button type="button" class="link" onClick={() => setCount(2 * count)}>
            Show more ({lines.length - count} left)
          </button>
        </p>
      )}
    </>
  );
}
