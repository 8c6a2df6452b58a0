import { connect, customer } from 'ringfold';

const customers = connect('ringfold://127.0.0.1:7400').for(customer);

customers.consume(
  'stamp-orders',
  { eventTypes: ['order-placed'], from: 'beginning' },
  ({ customerId, data: { orderId } }) => {
    console.log(`stamp for ${customerId}, order ${orderId}`);
    const events = [{ type: 'stamped', data: { orderId } }];
    return { append: [{ customerId, aggregate: 'stamp-card', events }] };
  },
);
