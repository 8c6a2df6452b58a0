import { ANONYMOUS, type Gate } from '../core/access/gate.js';
import type { BackupRestores, RestoreAnswer, RestoreStep } from '../core/backup-restore.js';
import type { EncodedRequest } from './encoded-request.js';
import { NO_RESTORES, type ServiceEnvironment } from './service-environment.js';
import { type UnaryHandler, unary } from './unary.js';

/**
 * The accounts that a restore brings lock out the command that runs it. So a caller who knows the id of the finished restore
 * is told that it is finished, without a token. Such a call changes nothing.
 */
export function restoreHandler(environment: ServiceEnvironment): UnaryHandler<RestoreStep, RestoreAnswer> {
  const { gate, restores = NO_RESTORES } = environment;
  return (call, respond) => {
    const lenientGate: Gate = {
      isJoining: gate.isJoining,
      restore: gate.restore,
      admit(credentials) {
        try {
          return gate.admit(credentials);
        } catch (refusal) {
          if (isOfFinishedRestore(call.request, restores)) return ANONYMOUS;
          throw refusal;
        }
      },
      watch: (credentials, end) => gate.watch(credentials, end),
      rightsOf: (principal) => gate.rightsOf(principal),
    };
    const handle = unary({ ...environment, gate: lenientGate }, (step: RestoreStep, context) =>
      restores.restoreBackup(step, context),
    );
    handle(call, respond);
  };
}

/** The request is short: a large one needs a token before it is received. */
function isOfFinishedRestore(request: EncodedRequest<RestoreStep>, restores: BackupRestores): boolean {
  try {
    return restores.isFinished(request.decode().restoreId);
  } catch {
    return false;
  }
}
