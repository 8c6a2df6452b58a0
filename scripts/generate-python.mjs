// Generates the messages of the Python client, and their types, from the descriptors that reflection serves. With
// --check: fails when they are stale. Code from protoc would tie the package to a few versions of protobuf.
import { readFileSync, writeFileSync } from 'node:fs';
import descriptor from 'protobufjs/ext/descriptor.js';
import { fileDescriptors } from '../src/codec/generated/descriptors.js';

const TARGET = 'clients/python/src/ringfold/_messages';
const HEADER = '# Generated from customer_store.proto by `npm run generate`. Do not edit.';
const { Type, Label } = descriptor.FieldDescriptorProto;
/** All other scalars, and enums, are `int`. */
const SCALARS = {
  [Type.TYPE_DOUBLE]: 'float',
  [Type.TYPE_FLOAT]: 'float',
  [Type.TYPE_BOOL]: 'bool',
  [Type.TYPE_STRING]: 'str',
  [Type.TYPE_BYTES]: 'bytes',
};

const decode = (text) => descriptor.FileDescriptorProto.decode(Buffer.from(text, 'base64'));
const encoded = fileDescriptors.find((text) => decode(text).name === 'ringfold/v1/customer_store.proto');
const file = decode(encoded);
const indented = (lines) => lines.map((line) => `    ${line}`);

const code = `${HEADER}
from base64 import b64decode

from google.protobuf import descriptor_pool, message_factory

# A pool of its own cannot clash with stubs that the program has generated itself.
_pool = descriptor_pool.DescriptorPool()
_pool.AddSerializedFile(b64decode(
${indented(encoded.match(/.{1,100}/g).map((part) => `"${part}"`)).join('\n')}
))
_file = _pool.FindFileByName("${file.name}")
# protobuf 4.22 has replaced GetPrototype.
_class_of = getattr(message_factory, "GetMessageClass", None) or message_factory.MessageFactory(_pool).GetPrototype


def _members(messages, enums):
    members = {value.name: value.number for enum in enums.values() for value in enum.values}
    for name, message in messages.items():
        members[name] = _class_of(message)
        for inner, member in _members(message.nested_types_by_name, {}).items():
            setattr(members[name], inner, member)
    return members


globals().update(_members(_file.message_types_by_name, _file.enum_types_by_name))
`;

const types = `${HEADER}
from collections.abc import Mapping, Sequence
from typing import Self

class _Message:
    @classmethod
    def FromString(cls, encoded: bytes) -> Self: ...
    def SerializeToString(self) -> bytes: ...
    def HasField(self, name: str) -> bool: ...
    def WhichOneof(self, name: str) -> str | None: ...

${[...constants(file), ...file.messageType.flatMap((message) => ['', ...classOf(message)])].join('\n')}
`;

for (const [path, text] of Object.entries({ [`${TARGET}.py`]: code, [`${TARGET}.pyi`]: types })) {
  if (!process.argv.includes('--check')) writeFileSync(path, text);
  else if (readFileSync(path, 'utf8') !== text) {
    console.error(`${path} does not match the .proto files. Run: npm run generate`);
    process.exit(1);
  }
}

function constants({ enumType }) {
  return enumType.flatMap(({ value }) => value.map(({ name }) => `${name}: int`));
}

function classOf(message) {
  // `from` is a keyword of Python: only `setattr` reaches such a field.
  const fields = message.field
    .filter(({ name }) => name !== 'from')
    .map((field) => `${field.name}: ${typeOf(field, message)}`);
  const parameters = fields.length === 0 ? [] : ['*', ...fields.map((field) => `${field} | None = ...`)];
  return [
    `class ${message.name}(_Message):`,
    ...indented([
      ...message.nestedType.filter(({ options }) => !options?.mapEntry).flatMap(classOf),
      ...constants(message),
      ...fields,
      `def __init__(${['self', ...parameters].join(', ')}) -> None: ...`,
    ]),
  ];
}

function typeOf({ type, typeName, label }, message) {
  const entry = message.nestedType.find(
    ({ name, options }) => options?.mapEntry && typeName.endsWith(`.${name}`),
  );
  if (entry !== undefined) return `Mapping[${entry.field.map((field) => typeOf(field, entry)).join(', ')}]`;
  const one =
    type === Type.TYPE_MESSAGE ? typeName.replace(`.${file.package}.`, '') : (SCALARS[type] ?? 'int');
  return label === Label.LABEL_REPEATED ? `Sequence[${one}]` : one;
}
