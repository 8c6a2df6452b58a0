import { useState } from 'preact/hooks';
import { inWords } from '../format.js';
import { customerLink, historyLink } from '../route.js';
import { mayAppend, readableAggregates, useSession } from '../session.js';

interface CustomerTabsProps {
  customerId: string;
  /** The open history. Without it, the person's page is open. */
  aggregate?: string;
  /** The aggregates in which the person has events. Undefined while they load. */
  filled: readonly string[] | undefined;
}

/** Switches between the person's page and the history of each stream that has events. */
export function CustomerTabs({ customerId, aggregate, filled }: CustomerTabsProps) {
  const session = useSession();
  const [showsEmpty, setShowsEmpty] = useState(false);
  const readable = readableAggregates(session);
  const shown = readable.filter((name) => name === aggregate || filled?.includes(name));
  // The history of an empty stream is where its first event is appended.
  const empty = filled ? readable.filter((name) => !shown.includes(name) && mayAppend(session, name)) : [];
  const tab = (name: string | undefined, href: string, label: string) => (
    <a key={href} href={href} aria-current={name === aggregate ? 'page' : undefined}>
      {label}
    </a>
  );
  const history = (name: string) =>
    tab(name, historyLink({ customerId, aggregate: name }), `${inWords(name)} history`);
  return (
    <nav class="tabs" aria-label="Views of this customer">
      {tab(undefined, customerLink({ customerId }), 'Overview')}
      {shown.map(history)}
      {empty.length > 0 && (
        <button
          type="button"
          class="link"
          title="Histories without events"
          aria-expanded={showsEmpty}
          onClick={() => setShowsEmpty(!showsEmpty)}
        >
          {showsEmpty ? 'Less' : 'More'}
        </button>
      )}
      {showsEmpty && empty.map(history)}
    </nav>
  );
}
