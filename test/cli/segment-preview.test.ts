import { expect, it } from 'vitest';
import { run } from '../support/command-line.js';
import { FakeClient } from '../support/fake-client.js';

it.each([
  [{ sampled: 400, customers: 606, isExact: false }, /time ran out.*--deadline/s],
  [{ sampled: 400, customers: 9000, isExact: false }, /^$/],
  [{ sampled: 606, customers: 606, isExact: true }, /^$/],
])('a preview of %j says if a longer deadline would make it exact', async (counts, note) => {
  const preview = async () => ({ ...counts, matching: 1, estimate: 1, failed: 0 });
  const client = Object.assign(new FakeClient(), { segments: { preview } });
  expect((await run(['segments', 'preview', '{"did":"tagged"}'], { client })).stderr).toMatch(note);
});
