/** Starts the work for all items at once. Returns a promise only if some of it is pending or has failed. */
export function startEach<Item>(
  items: Iterable<Item>,
  start: (item: Item) => unknown,
): undefined | Promise<undefined> {
  const pending: Promise<unknown>[] = [];
  try {
    for (const item of items) {
      const result = start(item);
      if (result instanceof Promise) pending.push(result);
    }
  } catch (thrown) {
    // Throwing here would leave the rejections of earlier items unhandled.
    pending.push(Promise.reject(thrown));
  }
  return pending.length === 0 ? undefined : Promise.all(pending).then(() => undefined);
}
