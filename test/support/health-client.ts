import { type ClientReadableStream, credentials, loadPackageDefinition } from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import { protoPath } from 'grpc-health-check';

/** The standard health service, as any tool sees it. */
export function healthClient(address: string) {
  const definition = loadPackageDefinition(loadSync(protoPath, { enums: String })) as never as {
    grpc: { health: { v1: { Health: new (address: string, credentials: unknown) => HealthStub } } };
  };
  const stub = new definition.grpc.health.v1.Health(address, credentials.createInsecure());
  const open: ClientReadableStream<{ status: string }>[] = [];
  return {
    check: (service: string) =>
      new Promise<string>((resolve, reject) => {
        stub.check({ service }, (error, answer) => (error === null ? resolve(answer.status) : reject(error)));
      }),
    watch: (service: string) => {
      const stream = stub.watch({ service });
      stream.on('error', () => {});
      open.push(stream);
      return stream[Symbol.asyncIterator]();
    },
    close: () => {
      for (const stream of open) stream.cancel();
      stub.close();
    },
  };
}

interface HealthStub {
  check(request: object, callback: (error: Error | null, answer: { status: string }) => void): void;
  watch(request: object): ClientReadableStream<{ status: string }>;
  close(): void;
}
