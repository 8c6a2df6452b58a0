import { customerLink, historyLink } from '../route.js';
import { readableAggregates, useSession } from '../session.js';

/** Switches between the person's page and the history of each stream. Without `aggregate`, the person's page is open. */
export function CustomerTabs({ customerId, aggregate }: { customerId: string; aggregate?: string }) {
  const tab = (name: string | undefined, href: string, label: string) => (
    <a key={href} href={href} aria-current={name === aggregate ? 'page' : undefined}>
      {label}
    </a>
  );
  return (
    <nav class="tabs" aria-label="Views of this customer">
      {tab(undefined, customerLink({ customerId }), 'Overview')}
      {readableAggregates(useSession()).map((name) =>
        tab(name, historyLink({ customerId, aggregate: name }), `History of ${name}`),
      )}
    </nav>
  );
}
