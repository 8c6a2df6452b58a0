import { type RevertedFix, replace } from '../mutant.js';

const scenario = 'test/features/profiles/crash-law.gate.test.ts';

export const REVERTED_CONSENT_FIXES: readonly RevertedFix[] = [
  {
    name: 'a removal weighs consents only after it has deleted',
    scenario,
    patches: [
      replace(
        'src/features/people/removal-cleanup.ts',
        'await this.#decide(decided, isWhole, limited)',
        `(await this.#sidesWithout(customerId, isWhole, limited)).flatMap(({ heirIds = [] }) => heirIds)`,
      ),
    ],
  },
  {
    name: 'a mailing list trusts the stored consents',
    scenario,
    patches: [
      replace(
        'src/features/segments/member-list.ts',
        'if (bound === undefined) return DUE;',
        'if (bound === undefined) return await this.#describe(facts, []);',
      ),
    ],
  },
];
