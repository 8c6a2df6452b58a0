import { fileDescriptors } from './generated/descriptors.js';

/** Encoded FileDescriptorProtos of a node's public services, including health and reflection. */
export const FILE_DESCRIPTORS: readonly Uint8Array[] = fileDescriptors.map((file) =>
  Buffer.from(file, 'base64'),
);
