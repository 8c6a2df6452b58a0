/** The first 16 bytes of a SHA-256. It is a port because the core cannot import node:crypto. */
export type Digest = (bytes: Uint8Array) => Uint8Array;
