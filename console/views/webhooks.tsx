import { useState } from 'preact/hooks';
import { deletedText, remainingText } from '../../src/core/shop/deletion-details.js';
import { inWords, numberText, printable, timeText } from '../format.js';
import { ForOperators } from '../parts/for-operators.js';
import { Card, Empty, Figures, Heading, Progress, Table, withCode } from '../parts/page.js';
import { Snippet } from '../parts/share.js';
import { useResource } from '../resource.js';
import { customerLink } from '../route.js';
import type { Deletion, Key, Notice } from '../webhook-types.js';
import { ForwardersCard, useForwardingConsumers } from './forwarders.js';

const KEYS = 'cluster/write-keys';
const FIRST_NOTICES = 5;
const REFRESHING = { refreshMs: 5000 };

export function WebhooksView() {
  return (
    <ForOperators title="Webhooks" view="webhooks">
      <Webhooks />
    </ForOperators>
  );
}

function Webhooks() {
  const list = useResource<{ keys: Key[] }>(KEYS, REFRESHING);
  const keys = list.value?.keys;
  const forwarders = useForwardingConsumers();
  return (
    <>
      <Heading
        title="Webhooks"
        about="What shops and tracking have sent to this node since it started, and what is forwarded."
      />
      <Progress of={list} />
      <Deletions />
      {keys?.map((key) => (
        <KeyCard key={key.name} of={key} />
      ))}
      <ForwardersCard rows={forwarders} />
      {keys?.length === 0 && (
        <Empty
          title={forwarders.length === 0 ? 'Nothing is connected yet' : 'No shop or tracking is connected'}
        >
          <p>
            Webhooks keep orders and profiles current. Tracking records what people do in your site or app.
          </p>
          <Snippet label="To connect a shop" text="ringfold write-key create shop --from shopify" />
          <Snippet label="To track a site" text="ringfold write-key create site --browser" />
        </Empty>
      )}
    </>
  );
}

function Deletions() {
  const list = useResource<{ requests: Deletion[] }>('cluster/deletion-requests', REFRESHING);
  if (!list.value?.requests.length) return list.error ? <Progress of={list} /> : null;
  return (
    <Card title="Requests to delete a customer" aside="Nobody is removed until you do it">
      <Table
        rows={list.value.requests}
        keyOf={({ identifier }) => identifier}
        columns={{
          Person: ({ personId }) => (
            <a href={customerLink({ customerId: personId })}>{printable(personId)}</a>
          ),
          From: ({ keyName }) => keyName,
          Deleted: ({ deleted }) => printable(deletedText(deleted)),
          Remains: ({ remaining }) =>
            remaining ? printable(remainingText(remaining, remaining.lastSaleAt)) : '',
          Received: ({ at }) => timeText(at),
        }}
      />
    </Card>
  );
}

function KeyCard({ of: { name, isBrowser, webhook, deliveries } }: { of: Key }) {
  const rejected = useResource<{ messages: Notice[] }>(`${KEYS}/${name}/rejected`, REFRESHING);
  const warned = useResource<{ warnings: Notice[] }>(`${KEYS}/${name}/warnings`, REFRESHING);
  const facts = webhook
    ? [webhook.vendor, webhook.shop, `/v1/webhooks/${name}`]
    : [`Tracking key for ${isBrowser ? 'browsers' : 'servers'}`];
  const isQuiet = rejected.value?.messages.length === 0 && warned.value?.warnings.length === 0;
  const subject = webhook ? 'Delivery' : 'Message';
  return (
    <Card title={name} aside={printable(facts.filter(Boolean).join(' · '))}>
      {deliveries && <DeliveryFigures of={deliveries} />}
      {!deliveries && isQuiet && <p class="none spaced">No recent rejections or warnings.</p>}
      {(rejected.error ?? warned.error) && <Progress of={rejected.error ? rejected : warned} />}
      <Notices kind="Rejected" subject={subject} notices={rejected.value?.messages} />
      <Notices kind="Warning" subject={subject} notices={warned.value?.warnings} />
    </Card>
  );
}

function DeliveryFigures({ of: { lastAt, counts } }: { of: NonNullable<Key['deliveries']> }) {
  const figures = Object.entries({ stored: 0, rejected: 0, ...counts }).map(([result, count]) => [
    inWords(result),
    numberText(count),
  ]);
  return (
    <Figures of={{ 'Last delivery': lastAt ? timeText(lastAt) : 'none', ...Object.fromEntries(figures) }} />
  );
}

interface NoticesProps {
  kind: 'Rejected' | 'Warning';
  subject: string;
  notices?: Notice[];
}

function Notices({ kind, subject, notices = [] }: NoticesProps) {
  const [showsAll, setShowsAll] = useState(false);
  if (notices.length === 0) return null;
  const shown = showsAll ? notices : notices.slice(0, FIRST_NOTICES);
  return (
    <div class="notices">
      <Table
        rows={shown}
        keyOf={(notice) => JSON.stringify(notice)}
        columns={{
          Received: ({ at }) => (
            <>
              <span class={kind === 'Rejected' ? 'badge problem' : 'badge warning'}>{kind}</span>{' '}
              {timeText(at)}
            </>
          ),
          Reason: ({ detail }) => <span>{withCode(printable(detail))}</span>,
          [subject]: ({ excerpt }) => <code>{printable(excerpt)}</code>,
        }}
      />
      {shown.length < notices.length && (
        <button type="button" class="link" onClick={() => setShowsAll(true)}>
          Show all {notices.length}
        </button>
      )}
    </div>
  );
}
