// Generates src/codec/generated from the .proto files. The build calls this, and git ignores the result.
//
// protobufjs generates the code and the descriptors for gRPC reflection, because it needs neither a compiler nor a
// download. The binaries of `protoc` do not install everywhere, and ts-proto decodes three to four times as slowly.
// protobufjs generates no services, so server and client share the table in src/api, which tests compare with the
// protos.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import descriptor from 'protobufjs/ext/descriptor/index.js';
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
  ...['--target', 'static-module', '--wrap', 'es6', '--dependency', '../protobuf-runtime.js'],
  ...['--force-number', '--null-semantics', '--path', 'proto'],
  ...['--no-create', '--no-verify', '--no-convert', '--no-delimited', '--no-typeurl', '--no-service'],
];

/** Where the generated code reads or writes a string that keeps recurring. Lookups share their partition's token. */
const RECURRING = [
  /(message\.(?:type|aggregateType) = reader)\.string(\()/g,
  /(\bGetResponse\.encode = .*?)\.string(\(message\.sessionToken)/s,
];

export function generateCodec(target) {
  mkdirSync(target, { recursive: true });
  const messages = join(target, 'messages.js');
  const protos = [...protosIn('.', 'proto'), ...protosIn('.', `${STANDARD}/google/rpc`)];
  runTool('pbjs', [...PBJS_FLAGS, ...protos, '--out', messages]);
  runTool('pbts', ['--out', join(target, 'messages.d.ts'), messages]);
  // Only pbts needs the comments. They are half of the code, which every node and command parses when it starts.
  const bare = readFileSync(messages, 'utf8').replace(/^ *\/\*\*.*?\*\/\n/gms, '');
  writeFileSync(messages, RECURRING.reduce(withNameCalls, bare));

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

function withNameCalls(code, pattern) {
  const changed = code.replace(pattern, '$1.name$2');
  if (changed === code) throw new Error(`the output of pbjs does not match ${pattern}; adjust RECURRING`);
  return changed;
}

/** Sorted, so that the result does not depend on the order in which a file system lists them. */
function protosIn(root, directory) {
  return readdirSync(join(root, directory), { recursive: true })
    .filter((name) => name.endsWith('.proto'))
    .map((name) => posix.join(directory, name.replaceAll('\\', '/')))
    .sort();
}
