import { type Mutant, replace } from './mutant.js';

/** Lowers a limit that a test would need minutes to reach. */
export const FEW_TRACKED_STREAMS: Mutant = {
  name: 'a consumer tracks few streams',
  patches: [
    replace(
      'src/partition/consumers/stream-schedule.ts',
      'TRACKED_STREAMS_MAX = 100_000',
      'TRACKED_STREAMS_MAX = 1500',
    ),
  ],
};
