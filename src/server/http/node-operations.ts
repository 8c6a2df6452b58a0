import { parsePrincipal } from '../../core/access/principal.js';
import { modelNames } from '../../core/model-names.js';
import { builtInModel } from '../../core/shop/built-in-model.js';
import { whyPageCannotWrite } from './browser-guard.js';
import type { HttpEnvironment } from './environment.js';
import { type Operation, operation } from './operation.js';
import * as schemas from './schemas.js';

/** What every admitted caller may know: its own rights, and the names in the model. */
export function nodeOperations({
  gate,
  model,
  control,
  ports,
  origins,
  softwareVersion,
}: HttpEnvironment): Operation[] {
  // The manual's generator lists the operations without a model, so the model's names are read on the first request.
  let names: schemas.ModelNames | undefined;
  return [
    operation({
      id: 'getCaller',
      method: 'GET',
      path: '/v1/me',
      summary: 'Get your account and its rights',
      rights: 'none',
      parameters: {},
      answer: schemas.Caller,
      isLookup: true,
      async run(_, { context: { principal }, credentials, reply }) {
        const rights = gate.callerOf(principal)?.rights;
        // Parsing drops whatever else the gate keeps beside the rights.
        return schemas.Caller.parse({
          ...(rights && parsePrincipal(principal)),
          hasSession: rights && credentials.session !== undefined ? true : undefined,
          rights,
          plane: control === undefined ? 'data' : 'control',
          ports,
          softwareVersion,
          pageProblem: whyPageCannotWrite(reply.request.headers, origins),
        });
      },
    }),
    operation({
      id: 'getModel',
      method: 'GET',
      path: '/v1/model',
      summary: 'List the aggregates, event types, indexes and projections',
      rights: 'none',
      parameters: {},
      answer: schemas.ModelNames,
      isLookup: true,
      async run() {
        names ??= modelNames(model, builtInModel);
        return names;
      },
    }),
  ];
}
