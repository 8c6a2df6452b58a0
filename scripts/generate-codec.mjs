// Generates src/codec/generated from the .proto files. The build calls this, and git ignores the result.
//
// protobufjs generates the code and the descriptors for gRPC reflection, because it needs neither a compiler nor a
// download. The binaries of `protoc` do not install everywhere, and ts-proto decodes three to four times as slowly.
// protobufjs generates no services, so server and client share the table in src/api, which tests compare with the
// protos.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import descriptor from 'protobufjs/ext/descriptor.js';
import { describeProtos } from './describe-protos.mjs';
import { plainMessages } from './plain-messages.mjs';
import { runTool } from './run-tool.mjs';

/** gRPC's standard error details. In `proto`, these partial files would shadow the complete ones in a user's build. */
const STANDARD = 'src/codec/standard-protos';

/** The files that reflection serves: an import root and a directory in it. */
const REFLECTED = [
  ['proto', 'ringfold/v1'],
  ['node_modules/grpc-health-check/proto', 'health/v1'],
  ['node_modules/@grpc/reflection/build/proto', 'grpc/reflection'],
  // grpcurl prints only the details whose types it can look up.
  [STANDARD, 'google/rpc'],
];

const PBJS_FLAGS = [
  ...['--target', 'static-module', '--wrap', 'esm', '--dependency', '../protobuf-runtime.js'],
  ...['--force-number', '--null-semantics', '--path', 'proto'],
  ...['--no-create', '--no-verify', '--no-convert', '--no-delimited', '--no-typeurl', '--no-service'],
];

/** Changes to the output of pbjs, in order. Each pattern must match. */
const REWRITES = [
  // Only pbts needs the comments. They are half of the code, which every node and command parses when it starts.
  [/^ *\/\*\*.*?\*\/\n/gms, ''],
  // A field that is set is written even if it has its default, so that a value has the same bytes in every release.
  [/(hasOwnProperty\.call\(message, "\w+"\)) && .*\)$/gm, '$1)'],
  // pbjs uses `delete` for a default and for the other fields of a oneof, which makes decoding much slower.
  [/if \(.*\bvalue = (reader\.\w+\(\)).*\n *(message\.\w+) = value;\n *else\n *delete .*/g, '$2 = $1;'],
  [/^ *message\.\w+ = "\w+";\n/gm, ''],
  // A nested message that comes twice replaces the first. Merging them would let their lists exceed the limits.
  [/(_depth \+ 1), message\.\w+\)/g, '$1)'],
  // A known field is read by its declared type, as the hand-written decoders and request-counts.ts read it.
  [/^ *if \(wireType !== \d\)\n *break;\n/gm, ''],
  // Unknown fields are never kept.
  [/^ *if \(message\.\$unknowns .*\n.*\n.*\n/gm, ''],
  [/^ *if \(!reader\.discardUnknown\) \{\n.*\n.*\n *\}\n/gm, ''],
  // The runtime has no methods for writing packed lists, and its `string` always verifies.
  [
    /(writer\.uint32\(.*\))\.(bool|[su]?int\d\d)s\((message\.\w+)\);/g,
    '{ $1.fork(); for (const item of $3) writer.$2(item); writer.ldelim(); }',
  ],
  [/\.stringVerify\(/g, '.string('],
  // These strings keep recurring. Lookups share their partition's token.
  [/(message\.(?:type|aggregateType) = reader)\.string\(/g, '$1.name('],
  [/(\bGetResponse\.encode = .*?)\.string(\(message\.sessionToken)/s, '$1.name$2'],
];

export function generateCodec(target) {
  mkdirSync(target, { recursive: true });
  const messages = join(target, 'messages.js');
  const protos = [...protosIn('.', 'proto'), ...protosIn('.', `${STANDARD}/google/rpc`)];
  runTool('pbjs', [...PBJS_FLAGS, ...protos, '--out', messages]);
  // `$Shape` types a oneof by the name of the field that is set, which the code does not use.
  writeFileSync(messages, rewritten(readFileSync(messages, 'utf8'), [/ & [\w.]+\.\$Shape\}/g, '}']));
  runTool('pbts', ['--out', join(target, 'messages.d.ts'), messages]);
  writeFileSync(messages, REWRITES.reduce(rewritten, readFileSync(messages, 'utf8')));

  const { code, declarations } = plainMessages('proto', protosIn('proto', 'ringfold'));
  writeFileSync(join(target, 'plain.js'), code);
  writeFileSync(join(target, 'plain.d.ts'), declarations);

  const files = REFLECTED.flatMap(([root, path]) => describeProtos(root, protosIn(root, path)));
  const lines = files.map((file) => {
    const bytes = Buffer.from(descriptor.FileDescriptorProto.encode(file).finish());
    return `  // ${file.name}\n  '${bytes.toString('base64')}',\n`;
  });
  writeFileSync(join(target, 'descriptors.js'), `export const fileDescriptors = [\n${lines.join('')}];\n`);
  writeFileSync(join(target, 'descriptors.d.ts'), 'export const fileDescriptors: readonly string[];\n');
}

function rewritten(code, [pattern, replacement]) {
  const changed = code.replace(pattern, replacement);
  if (changed === code) throw new Error(`the output of pbjs does not match ${pattern}; adjust REWRITES`);
  return changed;
}

/** Sorted, so that the result does not depend on the order in which a file system lists them. */
function protosIn(root, directory) {
  return readdirSync(join(root, directory), { recursive: true })
    .filter((name) => name.endsWith('.proto'))
    .map((name) => posix.join(directory, name.replaceAll('\\', '/')))
    .sort();
}
