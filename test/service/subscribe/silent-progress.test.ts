import { describe, expect, it } from 'vitest';
import { SilentProgress } from '../../../src/service/subscribe/silent-progress.js';
import { ManualClock } from '../../support/manual-clock.js';

describe('progress without events', () => {
  it('is told of after many steps at once, and after a second when there are few', async () => {
    const clock = new ManualClock();
    const progress = new SilentProgress(clock);
    for (let steps = 0; steps < 31; steps++) progress.passed();
    expect(progress.isDue).toBe(false);
    progress.passed();
    expect(progress.isDue).toBe(true);
    progress.sent();
    progress.passed();
    expect(progress.isDue).toBe(false);
    await clock.advance(1000);
    expect(progress.isDue).toBe(true);
  });

  it('rings when it is due, and never while there is none', async () => {
    const clock = new ManualClock();
    const progress = new SilentProgress(clock);
    let rings = 0;
    progress.whenDue(() => rings++);
    await clock.advance(5000);
    expect(rings).toBe(0);
    progress.sent();
    progress.passed();
    progress.whenDue(() => rings++);
    await clock.advance(999);
    expect(rings).toBe(0);
    await clock.advance(1);
    expect(rings).toBe(1);
    expect(progress.isDue).toBe(true);
  });
});
