let inspector: { url(): string | undefined } | undefined;

/**
 * Whether a debugger can pause this process. A pause looks like a call that waits, because the threads that time a call
 * keep running. The inspector can open at any moment, through `inspector.open` or SIGUSR1, so ask for each call.
 */
export function isInspectorOpen(): boolean {
  inspector ??= process.features.inspector ? process.getBuiltinModule('node:inspector') : undefined;
  return inspector?.url() !== undefined;
}
