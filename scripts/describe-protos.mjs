// Turns .proto files into the FileDescriptorProto messages that gRPC reflection serves, as protoc would.
// protobufjs has `toDescriptor`, but strict clients refuse its output: it merges files and leaves type names relative.
// protoc and buf would have to be downloaded. This covers proto3 without extensions or options below the file,
// and leaves out reserved numbers, which no client needs.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import protobuf from 'protobufjs';
import descriptor from 'protobufjs/ext/descriptor.js';

const { FileDescriptorProto, FieldDescriptorProto, FileOptions } = descriptor;
const { Type, Label } = FieldDescriptorProto;

/** Describes the files under one import root. A file comes after those that it imports. */
export function describeProtos(importRoot, names) {
  const root = new protobuf.Root();
  const files = new Map();
  const load = (name) => {
    if (files.has(name)) return;
    const text = readFileSync(join(importRoot, name), 'utf8');
    const alone = protobuf.parse(text, { keepCase: true });
    for (const imported of alone.imports ?? []) load(imported);
    protobuf.parse(text, root, { keepCase: true });
    files.set(name, alone);
  };
  for (const name of names) load(name);
  root.resolveAll();
  return [...files].map(([name, alone]) => FileDescriptorProto.fromObject(describeFile(name, alone, root)));
}

/** The file that was parsed alone says what it declares; `root` has the same declarations with their types resolved. */
function describeFile(name, alone, root) {
  const namespace = alone.root.lookup(alone.package);
  const declared = namespace.nestedArray.map(({ fullName }) => root.lookup(fullName));
  return {
    name,
    package: alone.package,
    dependency: alone.imports,
    messageType: ofKind(declared, protobuf.Type).map(describeMessage),
    enumType: ofKind(declared, protobuf.Enum).map(describeEnum),
    service: ofKind(declared, protobuf.Service).map(describeService),
    options: describeOptions(name, namespace.options),
    syntax: 'proto3',
  };
}

function describeOptions(file, options) {
  if (options === undefined) return undefined;
  const entries = Object.entries(options).map(([name, value]) => [jsonName(name), value]);
  for (const [name] of entries) if (!(name in FileOptions.fields)) refuse(`option ${name} in ${file}`);
  return Object.fromEntries(entries);
}

function describeMessage(message) {
  if (message.options) refuse(`options of ${message.fullName}`);
  // Each `optional` field has a oneof of its own. Those come after the declared ones.
  const isImplied = (oneof) => oneof.fieldsArray[0].options?.proto3_optional === true;
  const oneofs = message.oneofsArray.toSorted((a, b) => isImplied(a) - isImplied(b));
  const entries = message.fieldsArray.filter(({ map }) => map).map(describeMapEntry);
  return {
    name: message.name,
    field: message.fieldsArray.map((field) => describeField(field, oneofs)),
    nestedType: [...ofKind(message.nestedArray, protobuf.Type).map(describeMessage), ...entries],
    enumType: ofKind(message.nestedArray, protobuf.Enum).map(describeEnum),
    oneofDecl: oneofs.map(({ name }) => ({ name })),
  };
}

function describeField(field, oneofs) {
  const { proto3_optional: proto3Optional, ...options } = field.options ?? {};
  if (Object.keys(options).length > 0) refuse(`options of ${field.fullName}`);
  const entry = { type: Type.TYPE_MESSAGE, typeName: `${field.parent.fullName}.${mapEntryName(field)}` };
  return {
    name: field.name,
    number: field.id,
    label: field.repeated || field.map ? Label.LABEL_REPEATED : Label.LABEL_OPTIONAL,
    ...(field.map ? entry : typeOf(field)),
    oneofIndex: field.partOf ? oneofs.indexOf(field.partOf) : undefined,
    jsonName: jsonName(field.name),
    proto3Optional,
  };
}

/** A map is a list of messages with a key and a value. */
function describeMapEntry(field) {
  const part = (name, number, type) => ({
    name,
    number,
    label: Label.LABEL_OPTIONAL,
    ...type,
    jsonName: name,
  });
  return {
    name: mapEntryName(field),
    field: [part('key', 1, typeOf({ type: field.keyType })), part('value', 2, typeOf(field))],
    options: { mapEntry: true },
  };
}

function typeOf({ type, resolvedType }) {
  if (!resolvedType) return { type: Type[`TYPE_${type.toUpperCase()}`] };
  const isEnum = resolvedType instanceof protobuf.Enum;
  return { type: isEnum ? Type.TYPE_ENUM : Type.TYPE_MESSAGE, typeName: resolvedType.fullName };
}

function describeEnum({ name, values, options, fullName }) {
  if (options) refuse(`options of ${fullName}`);
  return { name, value: Object.entries(values).map(([name, number]) => ({ name, number })) };
}

function describeService({ name, methodsArray }) {
  const method = methodsArray.map((method) => ({
    name: method.name,
    inputType: method.resolvedRequestType.fullName,
    outputType: method.resolvedResponseType.fullName,
    clientStreaming: method.requestStream,
    serverStreaming: method.responseStream,
  }));
  return { name, method };
}

function ofKind(declarations, kind) {
  return declarations.filter((declaration) => declaration instanceof kind);
}

function jsonName(name) {
  return name.replace(/_+(.?)/g, (_, letter) => letter.toUpperCase());
}

function mapEntryName({ name }) {
  return `${jsonName(`_${name}`)}Entry`;
}

function refuse(what) {
  throw new Error(`scripts/describe-protos.mjs cannot describe ${what} yet; extend it`);
}
