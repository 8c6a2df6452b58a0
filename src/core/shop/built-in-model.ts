import { activity } from './activity.js';
import { customerModel } from './customer.js';
import { customerIndexes } from './customer-indexes.js';

/**
 * The model that every node has. `customerModel` is separate, so that `client.for(customerModel)` needs no aggregate
 * name.
 */
export const builtInModel = customerModel.withAggregates([activity], customerIndexes);
