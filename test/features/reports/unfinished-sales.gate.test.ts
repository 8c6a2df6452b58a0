import { testUnfinishedSales } from './unfinished-sales.js';

testUnfinishedSales(async () => ({}));
