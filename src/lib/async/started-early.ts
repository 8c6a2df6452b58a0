/** Marks work whose result may never be needed. Its failure reaches only the code that awaits it. */
export function startedEarly<Result>(work: Promise<Result>): Promise<Result> {
  work.catch(() => undefined);
  return work;
}
