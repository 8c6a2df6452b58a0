import { useState } from 'preact/hooks';
import { ask, customerPath, type ValueList } from '../api.js';
import { printable, timeText } from '../format.js';
import { Card, Progress } from '../parts/page.js';
import { useResource } from '../resource.js';
import { may, useSession } from '../session.js';

/** Shows nothing for a customer without values. */
export function Values({ customerId }: { customerId: string }) {
  const session = useSession();
  const { masked = false, values: granted = [] } = session.rights ?? {};
  const isAllowed = granted.length > 0 || (!masked && may(session, 'read', 'customer'));
  const path = `${customerPath(customerId)}/values`;
  const list = useResource<ValueList>(path, { load: isAllowed ? ask : async () => ({ values: [] }) });
  const [opened, setOpened] = useState<string>();
  if (!list.value?.values.length && list.error === undefined) return null;
  return (
    <Card title="Values" aside="Always the latest">
      <Progress of={list} />
      <div class="state">
        {list.value?.values.map(({ name, version, expiresAt }) => (
          <div key={name}>
            <button
              type="button"
              class="leaf"
              aria-expanded={name === opened}
              onClick={() => setOpened(name === opened ? undefined : name)}
            >
              <span>{printable(name)}</span>
              <span class="muted">
                version {version}
                {expiresAt && `, until ${timeText(expiresAt)}`}
              </span>
            </button>
            {name === opened && <Value path={`${path}/${encodeURIComponent(name)}`} />}
          </div>
        ))}
      </div>
    </Card>
  );
}

function Value({ path }: { path: string }) {
  const content = useResource<unknown>(path);
  return content.value === undefined ? (
    <Progress of={content} />
  ) : (
    <pre>{printable(JSON.stringify(content.value))}</pre>
  );
}
