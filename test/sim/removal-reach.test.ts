import { describe, expect, it } from 'vitest';
import { RemovalReach } from './checkers/removal-reach.js';
import { PeopleHistory, type Removal, type TrackedMessage } from './people-history.js';

const REMOVED_AT_MS = 1000;
const ADDRESS = 'family0-user0@example.com';

/** A history in which each call is answered before the next one begins. */
class Story {
  readonly #history = new PeopleHistory();

  remove(kind: Removal['kind']): void {
    const times = { invokedAtMs: REMOVED_AT_MS, completedAtMs: REMOVED_AT_MS };
    const names = ['family0-user0', ADDRESS];
    this.#history.removals.push({ ...this.#span(), ...times, kind, names, removedIds: [] });
  }

  identify(userId: string, statedAtMs: number, email?: string): TrackedMessage {
    const message: TrackedMessage = {
      id: `message${this.#history.messages.size}`,
      kind: 'identify',
      isSignUp: true,
      isFromBrowser: false,
      userId,
      deviceId: undefined,
      email,
      previousId: undefined,
      secret: undefined,
      statedAtMs,
      attempts: [{ ...this.#span(), rejection: undefined }],
    };
    this.#history.messages.set(message.id, message);
    return message;
  }

  mayBeMissing(message: TrackedMessage): boolean {
    return new RemovalReach(this.#history, 0).mayBeMissing(message);
  }

  #span() {
    const span = this.#history.begin();
    this.#history.complete(span);
    return span;
  }
}

describe("a user that is given a removed person's address", () => {
  it('may lose its messages from before the removal, and no others', () => {
    const story = new Story();
    story.remove('person');
    story.identify('family0-user1', REMOVED_AT_MS + 1, ADDRESS);
    const older = story.identify('family0-user1', REMOVED_AT_MS - 1);
    const newer = story.identify('family0-user1', REMOVED_AT_MS + 1);
    const ofAnotherUser = story.identify('family0-user2', REMOVED_AT_MS - 1);

    const messages = [older, newer, ofAnotherUser];
    expect(messages.filter((message) => story.mayBeMissing(message))).toEqual([older]);
  });

  it('loses nothing if it existed before', () => {
    const story = new Story();
    story.remove('person');
    const first = story.identify('family0-user1', REMOVED_AT_MS - 1);
    story.identify('family0-user1', REMOVED_AT_MS + 1, ADDRESS);
    const later = story.identify('family0-user1', REMOVED_AT_MS - 1);
    expect([first, later].filter((message) => story.mayBeMissing(message))).toEqual([]);
  });

  it('loses nothing if the message with the address came before the removal, or is dated before it', () => {
    const story = new Story();
    story.identify('family0-user1', REMOVED_AT_MS + 1, ADDRESS);
    story.remove('person');
    story.identify('family0-user1', REMOVED_AT_MS - 1, ADDRESS);
    expect(story.mayBeMissing(story.identify('family0-user1', REMOVED_AT_MS - 1))).toBe(false);
  });

  it('loses nothing if only a customer was removed', () => {
    const story = new Story();
    story.remove('customer');
    story.identify('family0-user1', REMOVED_AT_MS + 1, ADDRESS);
    expect(story.mayBeMissing(story.identify('family0-user1', REMOVED_AT_MS - 1))).toBe(false);
  });
});
