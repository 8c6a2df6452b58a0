import { numberRanges } from '../../../src/cli/status/number-ranges.js';
import { hashText } from '../../../src/core/key-range.js';
import { counted } from '../../format.js';
import { Card, Failure } from '../../parts/page.js';
import { linkTo, type Query, replaceRoute, useRoute } from '../../route.js';
import { NodeName } from './node-name.js';
import { PartitionDetails } from './partition-details.js';
import { RingDrawing } from './ring-drawing.js';
import { placeOf, type Ring } from './ring-model.js';

const MOVES_SHOWN_MAX = 6;
const NUMBERS_LENGTH_MAX = 24;

const show = (query: Query) => replaceRoute(linkTo('cluster', '', query));
const choose = (partition: number) => show({ partition });

export function RingCard({ ring, onDone }: { ring: Ring; onDone(): void }) {
  const { query } = useRoute();
  const customerId = query.get('customer') ?? '';
  const place = customerId === '' ? {} : placeOf(ring, customerId);
  const number = Number(query.get('partition'));
  const chosen = place.range ?? ring.ranges.find(({ partition }) => partition === number) ?? ring.ranges[0];
  if (chosen === undefined) return null;
  return (
    <Card title="Ring" aside="Each slice is a partition of the customers. Each inner circle is a node.">
      <div class="ring-layout">
        <figure>
          <RingDrawing ring={ring} chosen={chosen} hash={place.hash} onChoose={choose} />
          <figcaption class="row muted">
            <span class="leader">leader</span>
            {!ring.isOnDatabase && <span class="replica">replica</span>}
            <span class="arriving">moving here</span>
            <span class="striped">problem</span>
          </figcaption>
        </figure>
        <div class="ring-side">
          <div class="stack">
            <label>
              <strong>Where does a customer live?</strong>
              <input
                type="search"
                placeholder="Customer id"
                autocapitalize="off"
                autocomplete="off"
                spellcheck={false}
                value={customerId}
                onInput={({ currentTarget }) => show({ customer: currentTarget.value || undefined })}
              />
            </label>
            <Failure error={place.error} />
            <p class="muted" aria-live="polite">
              {place.hash === undefined ? (
                'The hash of an id is a point on the ring, whether or not the customer exists.'
              ) : (
                <>
                  This id hashes to <code>{hashText(place.hash)}</code>, at the pin in partition&nbsp;
                  {chosen.partition}.
                </>
              )}
            </p>
          </div>
          {place.error === undefined && (
            <PartitionDetails ring={ring} range={chosen} onChoose={choose} onDone={onDone} />
          )}
          <Moves ring={ring} />
        </div>
      </div>
    </Card>
  );
}

function Moves({ ring }: { ring: Ring }) {
  const moving = ring.ranges.filter(({ move }) => move);
  if (moving.length === 0) return null;
  const groups = [...Map.groupBy(moving, ({ move }) => `${move!.from.toSorted()} ${move!.to.toSorted()}`)];
  const hidden = groups.slice(MOVES_SHOWN_MAX).flatMap(([, ranges]) => ranges);
  const names = (nodeIds: readonly string[], none: string) =>
    nodeIds.length === 0 ? none : nodeIds.map((id) => <NodeName key={id} ring={ring} nodeId={id} />);
  return (
    <section class="stack" aria-label="Moves">
      <strong>{counted(moving.length, 'partition')} moving</strong>
      {groups.slice(0, MOVES_SHOWN_MAX).map(([key, ranges]) => (
        <p key={key} class="row">
          {names(ranges[0]!.move!.from, 'new replica')} → {names(ranges[0]!.move!.to, 'deleted')}
          <span class="muted">
            {numberRanges(
              ranges.map(({ partition }) => partition),
              NUMBERS_LENGTH_MAX,
            )}
          </span>
        </p>
      ))}
      {hidden.length > 0 && <p class="muted">and {counted(hidden.length, 'more partition')}</p>}
    </section>
  );
}
