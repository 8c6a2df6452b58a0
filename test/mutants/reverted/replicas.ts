import type { RevertedFix } from '../mutant.js';

export const REVERTED_REPLICA_FIXES: readonly RevertedFix[] = [];
