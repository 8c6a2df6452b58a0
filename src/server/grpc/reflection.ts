import type { handleBidiStreamingCall, MethodDefinition, Server, ServerDuplexStream } from '@grpc/grpc-js';
import type { PackageDefinition } from '@grpc/proto-loader';
import { ReflectionService } from '@grpc/reflection';
import { FILE_DESCRIPTORS } from '../../codec/file-descriptors.js';

const HEALTH_SERVICE = 'grpc.health.v1.Health';
const REFLECTION_SERVICES = [
  'grpc.reflection.v1.ServerReflection',
  'grpc.reflection.v1alpha.ServerReflection',
];
const METHOD = 'ServerReflectionInfo';

interface ServedMethod extends MethodDefinition<unknown, unknown> {
  readonly handle: handleBidiStreamingCall<unknown, unknown>;
}

/**
 * Lets tools such as `grpcurl` discover the service without a copy of the .proto. Indexing the descriptors would delay
 * every start, so the first request does it.
 */
export function addReflection(server: Server, serviceName: string): void {
  let methods: ReadonlyMap<string, ServedMethod> | undefined;
  for (const name of REFLECTION_SERVICES) {
    const path = `/${name}/${METHOD}`;
    const method = () => {
      methods ??= reflectionMethods(serviceName);
      return methods.get(path)!;
    };
    server.register(
      path,
      (stream: ServerDuplexStream<unknown, unknown>) => method().handle(stream),
      (response) => method().responseSerialize(response),
      (bytes) => method().requestDeserialize(bytes),
      'bidi',
    );
  }
}

/** Returns the library's methods by their paths. */
function reflectionMethods(serviceName: string): Map<string, ServedMethod> {
  // The package takes what proto-loader loads, and reads nothing of it but the descriptors.
  const definitions = { all: { fileDescriptorProtos: FILE_DESCRIPTORS } } as unknown as PackageDefinition;
  const services = [serviceName, HEALTH_SERVICE, ...REFLECTION_SERVICES];
  const methods = new Map<string, ServedMethod>();
  new ReflectionService(definitions, { services }).addToServer({
    addService(service, handlers) {
      const definition = service[METHOD]!;
      methods.set(definition.path, { ...definition, handle: handlers[METHOD] as ServedMethod['handle'] });
    },
  });
  return methods;
}
