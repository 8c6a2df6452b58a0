/** Extracts the cause from a connection error of grpc-js. */
export function connectionFailure(details: string): string {
  return details
    .replace(/^No connection established\. Last error: (Error: )?/, '')
    .replace(/\.? Resolution note: *$/, '');
}
