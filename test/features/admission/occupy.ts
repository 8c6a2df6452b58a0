import { onTestFinished } from 'vitest';
import type { AdmissionQueue } from '../../../src/features/base/admission/admission-queue.js';

/** Takes all places with calls that make progress, until the returned function is called. */
export function occupy(queue: AdmissionQueue): () => void {
  let release = () => {};
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  const request = {
    deadlineMs: Number.POSITIVE_INFINITY,
    items: 1000,
    sizeBytes: () => 0,
    isCancelled: () => false,
  };
  for (let count = 0; count < 3; count++)
    void queue.run(request, async (place) => {
      const timer = setInterval(() => place.recordStep(), 10);
      await released;
      clearInterval(timer);
    });
  onTestFinished(release);
  return release;
}
