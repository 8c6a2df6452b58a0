/** A consistent-hash ring over node ids. */
export interface Ring {
  /** Returns the first `count` distinct nodes clockwise from `key`, or all nodes if there are fewer. */
  preference(key: string, count: number): readonly string[];
}

/** The same set of node ids gives the same ring, in any order. */
export type MakeRing = (nodeIds: readonly string[]) => Ring;
