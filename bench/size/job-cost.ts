/** What a job cost in a store of one size. */
export interface JobCost {
  readonly job: string;
  /** The CPU times and bytes are for each of these, such as `customer`. */
  readonly unit: string;
  readonly count: number;
  readonly seconds: number;
  /** The part of the job that was run, if it was stopped early. `seconds` is the time of that part. */
  readonly share?: number;
  readonly serversCpuUs: number;
  /** The benchmark's own process and the commands that it ran. */
  readonly callersCpuUs: number;
  /** Written to disk by the servers. */
  readonly writtenBytes: number;
  /** The most memory that one server had, without mapped files. */
  readonly serverPeakMib: number;
  readonly commandPeakMib: number;
  /** The latency of the steady calls, if the job ran beside them. */
  readonly lookupP99Ms?: number;
  readonly slowestCallMs?: number;
}

/** The jobs of one system in a store of one size. */
export interface SizeFigures {
  /** How Ringfold ran, such as `one node`. */
  readonly setup: string;
  readonly system: string;
  readonly customers: number;
  /** After the load, on all servers together. */
  readonly diskBytes: number;
  /** The commit that loaded the store. An earlier run may have done that. */
  readonly loadedAt: string;
  readonly jobs: readonly JobCost[];
}

/** What a job did. */
export type Done = Pick<JobCost, 'count' | 'share' | 'lookupP99Ms' | 'slowestCallMs'>;

export interface Job<Context> {
  /** As `--job` takes it. */
  readonly name: string;
  readonly title: string;
  readonly unit: string;
  /** Work that the job needs first, and that does not count. */
  prepare?(context: Context): Promise<unknown>;
  /** @throws Error when an answer is wrong or a call fails */
  run(context: Context): Promise<Done>;
  /** Checks answers after the job. That does not count either. */
  check?(context: Context): Promise<unknown>;
}
