import type { ComponentChildren } from 'preact';
import { hueOf, printable } from '../format.js';
import { customerLink } from '../route.js';

interface PersonLinkProps {
  customer: { customerId: string; aggregate: string };
  name: string | undefined;
  /** Below the name. Default: the id. */
  children?: ComponentChildren;
}

/** The first cell of a row. It makes the whole row a link, and the arrow keys move between such links. */
export function PersonLink({ customer, name, children }: PersonLinkProps) {
  const id = printable(customer.customerId);
  const initials = (name ?? id).split(' ', 2).map(([first]) => first);
  return (
    <a class="person" href={customerLink(customer)}>
      <span class="avatar" style={hueOf(id)} aria-hidden="true">
        {initials}
      </span>
      <span>
        <strong>{name ?? id}</strong>
        <small>{children ?? (name !== undefined && id)}</small>
      </span>
    </a>
  );
}
