import { test } from 'node:test';
import { given } from 'ringfold/model';
import { stampCard } from './stamp-card.js';

test('the third stamp earns a free tea', () => {
  given(stampCard, [
    { type: 'stamped', data: { orderId: '#1' } },
    { type: 'stamped', data: { orderId: '#2' } },
  ])
    .when({ type: 'stamped', data: { orderId: '#3' } })
    .then({ stamps: 0, freeTeas: 1 });
});
