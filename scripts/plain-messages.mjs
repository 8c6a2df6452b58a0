// Generates a plain type for each message, and a function that copies a decoded message into that type.
// protobufjs decodes into classes that keep defaults on the prototype, where a spread or JSON.stringify misses them.
// src/codec/plain.ts builds the codings of calls from the result.
import { join } from 'node:path';
import protobuf from 'protobufjs';

/** Enums and all other scalars are numbers. src/codec/protobuf-runtime.ts refuses an integer beyond 2^53 - 1. */
const SCALAR_TYPES = { string: 'string', bool: 'boolean', bytes: 'Uint8Array' };

const DECLARATIONS_HEAD = `import type { ringfold } from './messages.js';

export interface PlainType<Plain, Properties, Message> {
  readonly type: {
    encode(properties: Properties): { finish(): Uint8Array };
    decode(bytes: Uint8Array): Message;
  };
  toPlain(message: Message): Plain;
}`;

/** Returns the texts of a module and of its declarations. The module has one export for each package in `ringfold`. */
export function plainMessages(importRoot, names) {
  const root = new protobuf.Root();
  root.resolvePath = (_, name) => join(importRoot, name);
  root.loadSync(names, { alternateCommentMode: true }).resolveAll();
  const packages = root.lookup('ringfold').nestedArray;
  const code = packages.flatMap((one) =>
    block(`export const ${one.name} =`, messagesIn(one).flatMap(codeOf), ';'),
  );
  const declarations = packages.flatMap((one) =>
    block(`export namespace ${one.name}`, [
      ...messagesIn(one).flatMap(interfaceOf),
      ...messagesIn(one).map((message) => `const ${constantOf(message)};`),
    ]),
  );
  return {
    code: ["import { ringfold } from './messages.js';", ...code, ''].join('\n'),
    declarations: [DECLARATIONS_HEAD, ...declarations, ''].join('\n'),
  };
}

function codeOf(message) {
  const lines = [
    `type: ringfold.${nameOf(message)},`,
    `toPlain: (m) => ({ ${message.fieldsArray.map(copyOf).join(', ')} }),`,
    ...messagesIn(message).flatMap(codeOf),
  ];
  return block(`${message.name}:`, lines, ',');
}

function copyOf(field) {
  const source = `m.${field.name}`;
  let value = source;
  if (isMessage(field.resolvedType)) {
    if (field.map)
      throw new Error(`${field.fullName}: a map of messages is not supported; use a repeated field`);
    const toPlain = `${nameOf(field.resolvedType)}.toPlain`;
    value = field.repeated ? `${source}.map(${toPlain})` : `${toPlain}(${source})`;
  }
  const property = `${field.name}: ${value}`;
  return mayBeAbsent(field) ? `...(${source} != null && { ${property} })` : property;
}

function interfaceOf(message) {
  const fields = message.fieldsArray.flatMap((field) => [
    ...commentOf(field),
    `readonly ${field.name}${mayBeAbsent(field) ? '?' : ''}: ${typeOf(field)};`,
  ]);
  const nested = messagesIn(message).flatMap(interfaceOf);
  return [
    ...commentOf(message),
    ...block(`interface ${message.name}`, fields),
    ...(nested.length > 0 ? block(`namespace ${message.name}`, nested) : []),
  ];
}

function typeOf({ type, resolvedType, repeated, map }) {
  const item = isMessage(resolvedType) ? nameOf(resolvedType) : (SCALAR_TYPES[type] ?? 'number');
  if (map) return `Readonly<Record<string, ${item}>>`;
  return repeated ? `readonly ${item}[]` : item;
}

function constantOf(message) {
  const name = nameOf(message);
  const own = `PlainType<${name}, ringfold.${nameOf(message.parent)}.I${message.name}, ringfold.${name}>`;
  const nested = messagesIn(message).map((inner) => `{ readonly ${constantOf(inner)} }`);
  return `${message.name}: ${[own, ...nested].join(' & ')}`;
}

/** protobufjs treats an `optional` field as a part of a oneof. */
function mayBeAbsent({ partOf, repeated, resolvedType }) {
  return partOf !== null || (!repeated && isMessage(resolvedType));
}

function commentOf({ comment }) {
  return comment ? [`/** ${comment.replaceAll('\n', ' ').replaceAll('*/', '* /')} */`] : [];
}

function block(head, lines, end = '') {
  return [`${head} {`, ...lines.map((line) => `  ${line}`), `}${end}`];
}

function nameOf({ fullName }) {
  return fullName.slice('.ringfold.'.length);
}

function messagesIn(namespace) {
  return namespace.nestedArray.filter(isMessage);
}

function isMessage(declared) {
  return declared instanceof protobuf.Type;
}
