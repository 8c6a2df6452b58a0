import type { RevertedFix } from '../mutant.js';

export const REVERTED_STORY_FIXES: readonly RevertedFix[] = [];
