import {
  together,
  type World,
  withoutConsumers,
  withoutCuts,
  withoutPartitionSplits,
  withoutQuestions,
  withoutSubscribers,
  withoutValues,
} from './named-worlds.js';
import { fullDisks, unreadableDisks } from './worlds.js';

/** A seed that once found something, to be tried before all others. */
export interface KeptSeed {
  seed: number;
  /** The world that it found it in. */
  adjust?: World;
  /** What went wrong. A seed shows it only while the simulator draws what it drew then: a new bug has a new line. */
  showed: string;
}

/** From before there were any. */
function asBefore(news: World, { adjust, ...others }: KeptSeed): KeptSeed {
  return { ...others, adjust: together(...(adjust === undefined ? [] : [adjust]), news) };
}

const KEPT_WITHOUT_SUBSCRIBERS: readonly KeptSeed[] = [
  {
    seed: 21,
    showed:
      'rows of a replica were cleared when its slot was switched on while other slots were being cleared',
  },
  {
    seed: 634,
    showed: 'nothing wrong, but a checker that took a message sent late for a change made early',
  },
  {
    seed: 48,
    adjust: fullDisks,
    showed:
      'a replica that could not be made on a full disk was not made when there was room, before a restart',
  },
  {
    seed: 92,
    adjust: fullDisks,
    showed: 'the same for a cluster that had not come together yet',
  },
  {
    seed: 92000016,
    showed:
      'nothing wrong, but a simulator that knew of one disk failure at a time, where a read and a write were to fail',
  },
  {
    seed: 9,
    adjust: unreadableDisks,
    showed: 'a replica that was made, and could not be read then, was opened by nobody before a restart',
  },
  {
    seed: 224,
    adjust: unreadableDisks,
    showed: "a node that could not read the cluster's record in a new snapshot went on as if there were none",
  },
  {
    seed: 315,
    adjust: unreadableDisks,
    showed: 'a replica that could not read for a moment lost its vote, when another one was damaged',
  },
  {
    seed: 94000864,
    showed: 'a late retry that came while the log was being dropped stayed in it, removed data and all',
  },
  {
    seed: 94000337,
    showed: 'a replica whose addition was undone stayed for good, under an id that was given to nobody',
  },
  {
    seed: 94000246,
    showed: 'a replica that was removed asked about it before that was committed, and not again for long',
  },
  {
    seed: 94001238,
    showed: 'the same, of a node that had come back meanwhile',
  },
  {
    seed: 95000195,
    showed: 'a replica that was replaced before it could be opened left its rows behind, for good',
  },
  {
    seed: 200000252,
    showed:
      'a replica that stopped while it was switched to a snapshot was removed from where it had been, and the snapshot stayed',
  },
];

const KEPT_WITHOUT_VALUES: readonly KeptSeed[] = [
  ...KEPT_WITHOUT_SUBSCRIBERS.map((kept) => asBefore(withoutSubscribers, kept)),
  {
    seed: 1000087,
    showed: 'a replica that was behind told a subscriber of what had been removed before it asked',
  },
  {
    seed: 630000115,
    showed: 'nothing wrong, but a checker that took two changes which a leader inherits for its own',
  },
  {
    seed: 610000041,
    showed: 'a client was told for good that a disk had refused a read, though other replicas were well',
  },
];

const KEPT_WITHOUT_CONSUMERS: readonly KeptSeed[] = KEPT_WITHOUT_VALUES.map((kept) =>
  [...[withoutValues, withoutQuestions, withoutCuts, withoutPartitionSplits, withoutConsumers]].reduce(
    (seed, news) => asBefore(news, seed),
    kept,
  ),
);

/** Of whole nodes. */
export const KEPT_SEEDS: readonly KeptSeed[] = [
  ...KEPT_WITHOUT_CONSUMERS,
  {
    seed: 1225002714,
    showed: 'a switch to a snapshot that met a damaged row kept the snapshot, and gave up the slot in use',
  },
  { seed: 700229, showed: "a read that a disk had refused counted as a failure of a consumer's handler" },
  {
    seed: 701373,
    showed: 'a lone replica that stopped amid a batch refused the checkpoints that it had given out',
  },
  { seed: 701442, showed: 'index keys that came to the log just after a split outlived their customer' },
  {
    seed: 702233,
    showed: 'nothing wrong, but a checker that left out a partition while it changed its leader',
  },
  { seed: 1225000441, showed: 'a node that had missed who leads a partition was not told again for seconds' },
  {
    seed: 1225001740,
    showed: "a copy left over from a split became a replica, at an index of the old partition's log",
  },
  {
    seed: 1225002407,
    showed: "nothing wrong, but a simulation that ended before a slow clock's timers came",
  },
  { seed: 1225003828, showed: 'a damaged row kept a replica from taking any snapshot, and was not reported' },
  {
    seed: 1225006094,
    showed: 'a state that was stored just after its customer had left with a split outlived the customer',
  },
  {
    seed: 1225008635,
    showed: 'searches failed at a damaged row of an index, whose replica was never replaced',
  },
  {
    seed: 1225012411,
    showed: 'a copy that was begun just after its split kept the next split from beginning',
  },
  {
    seed: 1225012797,
    showed: 'nothing wrong, but a simulation that asked a record about a partition it did not know yet',
  },
  {
    seed: 1225013391,
    showed: 'nothing wrong, but a checker that expected events which were cut before the consumer began',
  },
  {
    seed: 1226000302,
    showed:
      'a learner that no leader ever wrote to refused writes for good, so that effects of a consumer waited',
  },
];
