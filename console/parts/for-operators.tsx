import type { ComponentChildren } from 'preact';
import { linkTo } from '../route.js';
import { mayOperate, useSession } from '../session.js';
import { Empty, Heading } from './page.js';
import { PortLink } from './port-link.js';

interface ForOperatorsProps {
  title: string;
  view: string;
  children: ComponentChildren;
}

/** Shows a view on the operators' port, and the way there on the other. */
export function ForOperators({ title, view, children }: ForOperatorsProps) {
  const session = useSession();
  if (session.plane === 'control') return <>{children}</>;
  const port = session.ports.controlHttp;
  return (
    <>
      <Heading title={title} />
      {mayOperate(session) ? (
        <Empty title="The cluster is operated on another port">
          <p>
            Operators have a port of their own, which <code>--control-http-listen</code> sets.
            {port === undefined && ' This node does not serve it.'}
          </p>
          {port !== undefined && <PortLink port={port} link={linkTo(view)} />}
        </Empty>
      ) : (
        <Empty title="Your account may not operate the cluster">
          <p>
            That needs the right <code>--operate</code>.
          </p>
        </Empty>
      )}
    </>
  );
}
