import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { type OrderPage, type PersonExplanation, personPath, streamPath } from '../../api.js';
import { counted, pathText } from '../../format.js';
import { Dialog } from '../../parts/dialog.js';
import { Progress } from '../../parts/page.js';
import { useResource } from '../../resource.js';
import { withQuery } from '../../route.js';
import { Entries } from './entries.js';
import type { LoadedPerson } from './load-person.js';

const CAUSES_MAX = 100;

/** Whose state a value belongs to. */
export interface StateSource extends Pick<LoadedPerson, 'customerId' | 'isMerged'> {
  /** Default: `customer`. */
  readonly aggregate?: string;
}

interface WhyProps {
  person: StateSource;
  /** Names the value in the title of the dialog. */
  name: string;
  path: readonly string[];
  copies?: OrderPage['copies'];
}

/** A value of the state. A click shows the events behind it. */
export function Why({ children, ...props }: WhyProps & { children: ComponentChildren }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class="value" title="Show why" onClick={() => setOpen(true)}>
        {children}
      </button>
      {isOpen && (
        <Dialog title={`${props.name}: why?`} onClose={() => setOpen(false)}>
          <Causes {...props} />
        </Dialog>
      )}
    </>
  );
}

function Causes({ person: { customerId, isMerged, aggregate = 'customer' }, path, copies }: WhyProps) {
  const query = { aggregate, path: pathText(path) || undefined };
  const explanation = useResource<PersonExplanation>(
    isMerged
      ? withQuery(`${personPath(customerId)}/why`, query)
      : streamPath({ customerId, aggregate }, '/why', query),
  );
  const events = explanation.value?.events;
  if (events === undefined) return <Progress of={explanation} />;
  return (
    <>
      <p class="muted">
        {counted(events.length, 'event')} led to this value.
        {events.length > CAUSES_MAX && ` These are the latest ${CAUSES_MAX}.`}
      </p>
      <Entries events={events.slice(-CAUSES_MAX).reverse()} openId={customerId} copies={copies} />
    </>
  );
}
