import { inWords, numberText, printable, timeText } from '../format.js';
import { ForOperators } from '../parts/for-operators.js';
import { Card, Empty, Figures, Heading, Progress, Table, withCode } from '../parts/page.js';
import { Snippet } from '../parts/share.js';
import { useResource } from '../resource.js';
import { customerLink } from '../route.js';
import type { Deletion, Key, Notice } from '../webhook-types.js';

const KEYS = 'cluster/write-keys';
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
  const keys = list.value?.keys.filter(({ webhook }) => webhook !== undefined);
  return (
    <>
      <Heading title="Webhooks" about="What shops have sent to this node since it started." />
      <Progress of={list} />
      <Deletions />
      {keys?.length === 0 && (
        <Empty title="No shop is connected">
          <p>Webhooks from Shopify, Stripe or WooCommerce keep orders and profiles current.</p>
          <Snippet label="To connect one" text="ringfold write-key create shop --from shopify" />
        </Empty>
      )}
      {keys?.map((key) => (
        <KeyCard key={key.name} of={key} />
      ))}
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
          Received: ({ at }) => timeText(at),
        }}
      />
    </Card>
  );
}

function KeyCard({ of: { name, webhook, deliveries } }: { of: Key }) {
  const rejected = useResource<{ messages: Notice[] }>(`${KEYS}/${name}/rejected`, REFRESHING);
  const warned = useResource<{ warnings: Notice[] }>(`${KEYS}/${name}/warnings`, REFRESHING);
  const { lastAt, counts } = deliveries!;
  const figures = Object.entries({ stored: 0, rejected: 0, ...counts }).map(([result, count]) => [
    inWords(result),
    numberText(count),
  ]);
  const facts = [webhook!.vendor, webhook!.shop, `/v1/webhooks/${name}`].filter(Boolean);
  return (
    <Card title={name} aside={printable(facts.join(' · '))}>
      <Figures of={{ 'Last delivery': lastAt ? timeText(lastAt) : 'none', ...Object.fromEntries(figures) }} />
      {(rejected.error ?? warned.error) && <Progress of={rejected.error ? rejected : warned} />}
      <Notices title="Rejected" notices={rejected.value?.messages} />
      <Notices title="Warning" notices={warned.value?.warnings} />
    </Card>
  );
}

function Notices({ title, notices = [] }: { title: string; notices: Notice[] | undefined }) {
  if (notices.length === 0) return null;
  return (
    <Table
      rows={notices}
      keyOf={(notice) => JSON.stringify(notice)}
      columns={{
        [title]: ({ at }) => timeText(at),
        Reason: ({ detail }) => <span>{withCode(printable(detail))}</span>,
        Delivery: ({ excerpt }) => <code>{printable(excerpt)}</code>,
      }}
    />
  );
}
