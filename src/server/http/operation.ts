import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import type { CallName } from '../../api/calls.js';
import type { Credentials } from '../../core/access/authentication-gate.js';
import type { Caller } from '../../core/access/caller.js';
import type { CallContext } from '../../core/customer-store.js';
import type { MonitoredStream } from '../call-monitor.js';
import type { CallMemory } from '../memory-budget.js';
import { HTTP_LIMITS } from './limits.js';

const DEADLINE_MS_DEFAULT = 10_000;
const deadlineMs = z
  .int()
  .min(1)
  .max(HTTP_LIMITS.deadlineMsMax)
  .default(DEADLINE_MS_DEFAULT)
  .describe('Time limit for the request, in milliseconds.');

/** The advice of a write in several steps. */
export const REPEAT_TO_FINISH = 'Repeat the request: it finishes what is left.';

/** A request that has been admitted and checked. */
export interface Call<Body = unknown> {
  readonly body: Body;
  readonly context: CallContext;
  readonly credentials: Credentials;
  readonly reply: FastifyReply;
  readonly memory: CallMemory;
  /** A stream reports its messages here. */
  readonly monitored: Pick<MonitoredStream, 'respond'> | undefined;
  /** Set once a write has its id. */
  appendId?: Uint8Array;
  /** @param name in lower case */
  header(name: string): string | undefined;
}

interface Description {
  /** The name of the method in generated clients. */
  readonly id: string;
  /** The call of the table that the metrics count a request as. Default: `id`. */
  readonly call?: CallName;
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** With parameters in braces. */
  readonly path: string;
  readonly summary: string;
  readonly description?: string;
  /** What an account needs, as options of `ringfold access grant`. For the documentation; the dispatcher enforces it. */
  readonly rights: string;
  /** Request headers, each with its meaning. */
  readonly headers?: Readonly<Record<string, string>>;
  /** What the answer's `ETag` holds, if it has one. */
  readonly etag?: string;
  /** Default: 200. */
  readonly status?: number;
  /** The operation sends Server-Sent Events by itself, and has no deadline. */
  readonly isStream?: boolean;
  /**
   * The operation reads one state, one value or a few names. Other reads build their answers over several turns, and
   * wait for memory first.
   */
  readonly isLookup?: boolean;
  /** The operation changes nothing, although its method is not GET. */
  readonly onlyReads?: boolean;
  /** What to do after an unknown outcome, if the write has no append id. Default: check before a repeat. */
  readonly advice?: string;
  /** The operation checks its body itself, so the schema only describes it. */
  readonly checksBody?: boolean;
  /** Refuses a body whose lists are too long. It runs before the schema has checked the body's shape. */
  checkCounts?(body: unknown): void;
}

interface Definition<Shape extends z.ZodRawShape, Body, Answer> extends Description {
  /** Parameters that are not in the path come from the query. */
  readonly parameters: Shape;
  readonly body?: z.ZodType<Body>;
  readonly answer?: z.ZodType<Answer>;
  /** Refuses a caller before its body is read. The dispatcher checks again, and also what only the body names. */
  checkRights?(caller: Caller, parameters: z.output<z.ZodObject<Shape>>): void;
  /** If the request was a list of calls, returns the failure of each, or undefined for a success. */
  failuresIn?(answer: NoInfer<Answer>): unknown[] | undefined;
  run(parameters: z.output<z.ZodObject<Shape>>, call: Call<Body>): Promise<NoInfer<Answer>>;
}

/** One method of one resource. Routes and the OpenAPI document are both made from it. */
export interface Operation extends Description {
  readonly parameters: z.ZodObject;
  /** `parameters` as JSON Schema. */
  readonly parameterSchemas: ReadonlyMap<string, z.core.JSONSchema.JSONSchema>;
  /** Returns `parameters` compiled into a faster validator. The first call compiles it. */
  compiledParameters(): z.ZodObject;
  readonly pathParameters: readonly string[];
  /** The names of the parameters that a request must have. The error for a missing one quotes its description. */
  readonly requiredParameters: readonly string[];
  readonly body?: z.ZodType;
  readonly answer?: z.ZodType;
  checkRights?(caller: Caller, parameters: object): void;
  failuresIn?(answer: unknown): unknown[] | undefined;
  run(parameters: object, call: Call): Promise<unknown>;
}

export function operation<Shape extends z.ZodRawShape, Body = undefined, Answer = void>(
  definition: Definition<Shape, Body, Answer>,
): Operation {
  const shape: z.ZodRawShape = definition.parameters;
  const parameters = z.object(definition.isStream ? shape : { ...shape, deadlineMs });
  const { properties = {}, required: requiredParameters = [] } = z.toJSONSchema(parameters, { io: 'input' });
  let compiled: z.ZodObject | undefined;
  return {
    ...definition,
    parameters,
    compiledParameters: () => {
      compiled ??= z.compile(parameters);
      return compiled;
    },
    pathParameters: definition.path.match(/(?<=\{)\w+/g) ?? [],
    requiredParameters,
    parameterSchemas: new Map(Object.entries(properties)),
  } as Operation;
}
