const POOL_BYTES = 8 * 1024;

/**
 * Node.js cuts small buffers from a shared one of 64 KiB, which lives as long as any of them. A node keeps single log
 * entries and rows for a long time, so it needs smaller pools to stay within its memory.
 */
export function shrinkBufferPool(): void {
  Buffer.poolSize = Math.min(Buffer.poolSize, POOL_BYTES);
}
