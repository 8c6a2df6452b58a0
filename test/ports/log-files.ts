import { describe, expect, it, onTestFinished } from 'vitest';
import { Prng } from '../../src/lib/numbers/prng.js';
import { type LogFiles, SPARE_BYTES } from '../../src/ports/log-files.js';

/** The contract of `LogFiles`. */
export function logFilesConformance(name: string, make: () => Promise<LogFiles>): void {
  async function made(): Promise<LogFiles> {
    const files = await make();
    onTestFinished(() => files.close());
    return files;
  }

  /** The file without the zeros that may follow what was written. */
  async function contentOf(files: LogFiles, segment: 0 | 1): Promise<string> {
    return Buffer.from(await files.read(segment))
      .toString('latin1')
      .replace(/(?<!\0)\0+$/, '');
  }

  describe(`${name} as LogFiles`, () => {
    it('has no bytes at first, even after zeroing', async () => {
      const files = await made();
      await files.zero(0, 100);
      expect([(await files.read(0)).length, (await files.read(1)).length]).toEqual([0, 0]);
    });

    it('keeps the two segments apart, and keeps them through a close', async () => {
      const files = await made();
      await files.write(0, 0, Buffer.from('even'));
      await files.write(1, 0, Buffer.from('odd'));
      await files.close();
      await files.write(1, 3, Buffer.from('ity'));
      expect([await contentOf(files, 0), await contentOf(files, 1)]).toEqual(['even', 'oddity']);
    });

    it('overwrites only what it is given, and copies it', async () => {
      const files = await made();
      const bytes = Buffer.from('stale record');
      await files.write(0, 0, bytes);
      bytes.fill('x');
      await files.write(0, 0, Buffer.from('fresh'));
      expect(await contentOf(files, 0)).toBe('fresh record');
    });

    it('grows without losing earlier bytes', async () => {
      const files = await made();
      const bytes = Buffer.from(Prng.seeded(1).bytes(700_000));
      for (let at = 0; at < bytes.length; at += 100_000)
        await files.write(0, at, bytes.subarray(at, at + 100_000));
      expect(bytes.equals((await files.read(0)).subarray(0, bytes.length))).toBe(true);
    });

    it('keeps spare bytes after a write that reaches the end of the file', async () => {
      const files = await made();
      await files.write(0, 0, Buffer.from('first'));
      const { length } = await files.read(0);
      await files.write(0, length - 4, Buffer.from('last'));
      expect((await files.read(0)).length).toBeGreaterThanOrEqual(length + SPARE_BYTES);
    });

    it('zeroes the start of a file, and never extends it', async () => {
      const files = await made();
      await files.write(1, 0, Buffer.from('secret, public'));
      await files.zero(1, 6);
      expect(await contentOf(files, 1)).toBe('\0\0\0\0\0\0, public');
      const { length } = await files.read(1);
      await files.zero(1, length + 1000);
      expect(Buffer.alloc(length).equals(await files.read(1))).toBe(true);
    });
  });
}
