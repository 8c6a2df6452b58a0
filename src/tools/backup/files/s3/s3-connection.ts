import { S3Client } from '@aws-sdk/client-s3';
import { defaultProvider } from '@aws-sdk/credential-provider-node';
import { RingfoldError } from '../../../../core/errors.js';
import { pause } from '../../pause.js';
import { type S3Server, s3Error, type Transience, transienceOf } from './s3-failure.js';
import { routedHandler } from './s3-routes.js';

/**
 * @limit backup Attempts at one S3 request. The request fails, after about a minute in total. `AWS_MAX_ATTEMPTS`
 * changes the number.
 */
const S3_ATTEMPTS_MAX = 12;
/** Time without traffic on a connection to S3. Past this limit, the request is retried. */
const S3_SILENCE_MS_MAX = 20_000;
/** The lower limit on attempts if the server times out or was never reached, so a wrong address is reported soon. */
const FEW_ATTEMPTS_MAX = 3;
const FIRST_DELAY_MS = 100;
const DELAY_MS_MAX = 15_000;
/** The timeout of each request that a stopped command still sends to clean up. */
const CLEAN_UP_MS_MAX = 2000;
const DEFAULT_REGION = 'us-east-1';

/** One attempt at a request. It passes `options` to `client.send`. */
export type S3Request<Result> = (client: S3Client, options: { abortSignal: AbortSignal }) => Promise<Result>;

/**
 * A client that the `AWS_*` variables and profiles configure. It repeats requests itself, because the retries of the SDK
 * cover neither the body of an answer nor a command that is stopped.
 */
export class S3Connection {
  readonly #client: S3Client;
  readonly #server: S3Server;
  readonly #stopped: AbortSignal;
  readonly #attemptsMax: number;
  #hasAnswered = false;

  private constructor(client: S3Client, server: S3Server, stopped: AbortSignal) {
    this.#client = client;
    this.#server = server;
    this.#stopped = stopped;
    const attempts = Number(process.env.AWS_MAX_ATTEMPTS);
    this.#attemptsMax = Number.isInteger(attempts) && attempts > 0 ? attempts : S3_ATTEMPTS_MAX;
  }

  /** Sends nothing yet. @throws INVALID_CONFIGURATION */
  static async open(stopped: AbortSignal, silenceMsMax = S3_SILENCE_MS_MAX): Promise<S3Connection> {
    const server = await configuredServer();
    const requestHandler = routedHandler(server, silenceMsMax);
    const client = new S3Client({
      region: server.region,
      // A custom server seldom has a host name for each bucket.
      forcePathStyle: server.endpoint !== undefined,
      // Many compatible stores refuse the newer checksums. All of them check Content-MD5, which uploads send.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      expectContinueHeader: false,
      maxAttempts: 1,
      requestHandler,
      // STS and SSO are reached like S3. The SDK asks the metadata services of instances and containers directly, as it
      // must: a proxy would read the credentials, or answer with those of its own machine.
      credentials: defaultProvider({ clientConfig: { requestHandler } }),
    });
    return new S3Connection(client, server, stopped);
  }

  /** Whether an endpoint other than that of AWS is configured. */
  get isCustom(): boolean {
    return this.#server.endpoint !== undefined;
  }

  /**
   * @param location for messages
   * @param request must be safe to repeat
   * @throws a `RingfoldError` that names the cause and the remedy
   */
  async send<Result>(location: string, request: S3Request<Result>): Promise<Result> {
    const stopped = this.#stopped;
    const stoppedText = `stopped while waiting for ${location}`;
    for (let attempt = 1, silences = 0; ; attempt++) {
      const abortSignal = stopped.aborted ? AbortSignal.timeout(CLEAN_UP_MS_MAX) : stopped;
      try {
        const result = await request(this.#client, { abortSignal });
        this.#hasAnswered = true;
        return result;
      } catch (thrown) {
        if (stopped.aborted) throw new RingfoldError('CANCELLED', stoppedText);
        const transience = transienceOf(thrown);
        if (transience === 'silent') silences++;
        if (!this.#repeats(transience, attempt) || silences === FEW_ATTEMPTS_MAX)
          throw s3Error(location, thrown, this.#server, attempt);
      }
      const delayMs = Math.min(DELAY_MS_MAX, FIRST_DELAY_MS * 2 ** (attempt - 1));
      await pause(delayMs * (0.5 + Math.random() / 2), stopped, stoppedText);
    }
  }

  #repeats(transience: Transience | undefined, attempt: number): boolean {
    if (transience === undefined || attempt >= this.#attemptsMax) return false;
    return transience !== 'unreachable' || this.#hasAnswered || attempt < FEW_ATTEMPTS_MAX;
  }
}

async function configuredServer(): Promise<S3Server> {
  const { AWS_REGION, AWS_DEFAULT_REGION, AWS_ACCESS_KEY_ID, AWS_PROFILE } = process.env;
  const { config } = new S3Client({});
  const url = await config.serviceConfiguredEndpoint?.();
  const endpoint = url ? originOf(url) : undefined;
  // With a custom endpoint and credentials in variables, skip the SDK's search for a region. It would read the profile,
  // and then ask the metadata service of EC2.
  const usesVariablesOnly = endpoint !== undefined && AWS_ACCESS_KEY_ID && !AWS_PROFILE;
  const region =
    AWS_REGION ||
    AWS_DEFAULT_REGION ||
    (usesVariablesOnly ? DEFAULT_REGION : await config.region().catch(() => DEFAULT_REGION));
  return { endpoint, region };
}

function originOf(url: string): string {
  if (/^https?:\/\//i.test(url) && URL.canParse(url)) return new URL(url).origin;
  throw new RingfoldError(
    'INVALID_CONFIGURATION',
    'AWS_ENDPOINT_URL or AWS_ENDPOINT_URL_S3 must be a URL, like https://s3.example.com:9000',
  );
}
