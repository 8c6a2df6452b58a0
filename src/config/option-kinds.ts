import { type ZodType, z } from 'zod';
import { advertisableHost, canonicalAddress, HOST_PORT_RANGE, isLoopback } from '../lib/network/host-port.js';
import { parseSizeBytes } from '../lib/numbers/byte-size.js';
import { parseDurationMs } from '../lib/time/duration.js';

/** How an option is parsed and described. */
export interface OptionKind<Schema extends ZodType = ZodType> {
  /** Parses the value, which is text from a flag or the environment, or JSON from a file. */
  readonly schema: Schema;
  /** `list`: the flag may be given several times; `switch`: it takes no value. */
  readonly kind: 'value' | 'list' | 'switch';
  /** Names the flag's value, as in `--data-dir <path>`. Empty for a switch. */
  readonly placeholder: string;
  /** What may be given, completing the words "must be". */
  readonly range: string;
  /** The default as a user would type it. Empty if there is none. */
  readonly default: string;
  /** The default, if it depends on the machine. */
  readonly memoryShare?: MemoryShare;
  /** What the option does, in a sentence or two. */
  readonly meaning: string;
}

/** A share of the machine's memory. */
export interface MemoryShare {
  readonly divisor: number;
  /** The upper bound of the share, such as `512MiB`. */
  readonly atMost: string;
}

const CACHE_BYTES_MIN = 1024 * 1024;

export function text(placeholder: string, byDefault: string, meaning: string) {
  return option(z.string().min(1), { placeholder, range: `a ${placeholder}`, default: byDefault, meaning });
}

/** Turns an address into its canonical form, or fails. */
const hostAndPort = z.string().transform(canonicalAddress).pipe(z.string());

export function address(byDefault: string, meaning: string) {
  return option(hostAndPort, {
    placeholder: 'host:port',
    range: HOST_PORT_RANGE,
    default: byDefault,
    meaning,
  });
}

/** An address that is derived from another one when it is empty. */
export function optionalAddress(otherwise: string, meaning: string) {
  return option(z.literal('').or(hostAndPort), {
    placeholder: 'host:port',
    range: HOST_PORT_RANGE,
    default: '',
    meaning: `${meaning} Default: ${otherwise}.`,
  });
}

/** The address of a port that can be switched off. */
export function addressOrOff(otherwise: string, meaning: string) {
  return option(z.literal(['', 'off']).or(hostAndPort), {
    placeholder: 'host:port',
    range: `off, or ${HOST_PORT_RANGE}`,
    default: '',
    meaning: `${meaning} Default: ${otherwise}.`,
  });
}

export function hostNameList(meaning: string) {
  return option(addressesOf(z.string().regex(/^[\w.-]+$/)), {
    kind: 'list',
    placeholder: 'name',
    range: 'a list of host names, without ports',
    default: '',
    meaning,
  });
}

/** A list of origins, in the form in which browsers send them. */
export function originList(meaning: string) {
  const origin = z
    .string()
    .regex(/^https?:\/\/[^/*?#@]+\/?$/)
    .refine((given) => URL.canParse(given))
    .transform((given) => new URL(given).origin);
  return option(addressesOf(origin), {
    kind: 'list',
    placeholder: 'origin',
    range: 'a list of origins, like https://shop.example',
    default: '',
    meaning,
  });
}

/** A URL that secrets are sent to. It must use HTTPS, unless its host is this machine. */
const secureUrl = z.string().refine((given) => {
  if (!URL.canParse(given) || /[?#@]/.test(given)) return false;
  const { protocol, hostname } = new URL(given);
  return protocol === 'https:' || (protocol === 'http:' && isLoopback(hostname.replace(/^\[|\]$/g, '')));
});

export function optionalSecureUrl(meaning: string) {
  return option(z.literal('').or(secureUrl), {
    placeholder: 'URL',
    range: 'an https URL without a query (http only on loopback)',
    default: '',
    meaning,
  });
}

/** A list of secure URLs. Each gets a final slash, as in a browser's address bar. */
export function secureDirectoryUrlList(meaning: string) {
  return option(addressesOf(secureUrl.transform((given) => new URL(given).href.replace(/\/?$/, '/'))), {
    kind: 'list',
    placeholder: 'URL',
    range: 'a list of https URLs without a query (http only on loopback)',
    default: '',
    meaning,
  });
}

/** The name under which other machines reach this one. */
export function optionalHost(meaning: string) {
  const schema = z.string().transform(advertisableHost).pipe(z.string());
  return option(z.literal('').or(schema), {
    placeholder: 'host',
    range: 'a host name or IP address that other machines can reach, without a port',
    default: '',
    meaning,
  });
}

export function optionalText(placeholder: string, meaning: string) {
  return option(z.string(), { placeholder, range: `a ${placeholder}`, default: '', meaning });
}

/** A name that SQL takes as it is. PostgreSQL reserves the prefix `pg_`. */
export function sqlName(byDefault: string, meaning: string) {
  return option(z.string().regex(/^(?!pg_)[a-z_][a-z0-9_]{0,62}$/), {
    placeholder: 'name',
    range:
      'a name of up to 63 lower-case letters, digits and underscores that begins with no digit and not with pg_',
    default: byDefault,
    meaning,
  });
}

export function oddInteger(min: number, max: number, byDefault: number, meaning: string) {
  const isOdd = (value: unknown) => typeof value === 'number' && value % 2 === 1;
  return option(numeric(Number, min, max).refine(isOdd), {
    placeholder: 'number',
    range: `an odd number from ${min} to ${max}`,
    default: String(byDefault),
    meaning,
  });
}

export function integer(min: number, max: number, byDefault: number, meaning: string) {
  const range = `an integer from ${min} to ${max}`;
  return option(numeric(Number, min, max), {
    placeholder: 'number',
    range,
    default: String(byDefault),
    meaning,
  });
}

export function size(min: string, max: string, byDefault: string, meaning: string) {
  const schema = numeric(parseSizeBytes, parseSizeBytes(min)!, parseSizeBytes(max)!);
  return option(schema, {
    placeholder: 'size',
    range: `a size from ${min} to ${max}`,
    default: byDefault,
    meaning,
  });
}

/** A size, where 0 means no limit. */
export function sizeOrNone(min: string, max: string, byDefault: string, meaning: string) {
  const { schema, range, ...shown } = size(min, max, byDefault, meaning);
  return { ...shown, schema: numeric(parseSizeBytes, 0, 0).or(schema), range: `${range}, or 0` };
}

/** A size whose default is a share of the memory. */
export function cacheSize(memoryShare: MemoryShare, meaning: string) {
  const { divisor, atMost } = memoryShare;
  const byDefault = `1/${divisor} of the memory, at most ${atMost}`;
  return { ...size('1MiB', '1TiB', '', `${meaning} Default: ${byDefault}.`), memoryShare };
}

export function bytesOfShare({ divisor, atMost }: MemoryShare, memoryBytes: number): number {
  return Math.max(CACHE_BYTES_MIN, Math.min(Math.floor(memoryBytes / divisor), parseSizeBytes(atMost)!));
}

export function duration(min: string, max: string, byDefault: string, meaning: string) {
  const schema = numeric(parseDurationMs, parseDurationMs(min)!, parseDurationMs(max)!);
  const range = `a duration from ${min} to ${max}`;
  return option(schema, { placeholder: 'duration', range, default: byDefault, meaning });
}

/** The duration of something that is off by default. */
export function durationOrOff(min: string, max: string, meaning: string) {
  const { schema, range, ...shown } = duration(min, max, 'off', meaning);
  return option(z.literal('off').or(schema), { ...shown, range: `off, or ${range}` });
}

export function choice<const Choice extends string>(
  choices: readonly Choice[],
  byDefault: NoInfer<Choice>,
  meaning: string,
) {
  const range = `one of ${choices.join(', ')}`;
  return option(z.enum(choices), { placeholder: 'choice', range, default: byDefault, meaning });
}

/** A boolean. On the command line, the flag alone means true. */
export function toggle(meaning: string) {
  const schema = z.preprocess((given) => ({ true: true, false: false })[String(given)], z.boolean());
  return option(schema, {
    kind: 'switch',
    placeholder: '',
    range: 'true or false',
    default: 'false',
    meaning,
  });
}

export function list(placeholder: string, meaning: string) {
  return option(listOf(z.string().min(1)), {
    kind: 'list',
    placeholder,
    range: `a list of ${placeholder}s`,
    default: '',
    meaning,
  });
}

/** The address of a running node, so port 0 is invalid. */
const nodeAddress = hostAndPort.refine((given) => !given.endsWith(':0'));

export function addressList(meaning: string) {
  return option(addressesOf(nodeAddress), {
    kind: 'list',
    placeholder: 'host:port',
    range: 'a list of host:port or [ipv6]:port, like 10.0.0.7:7403',
    default: '',
    meaning,
  });
}

/** Pairs such as `node-2:7400=127.0.0.1:7410`. No address may occur twice on one side. */
export function addressPairList(meaning: string) {
  const pair = z
    .string()
    .transform((given) => given.split('='))
    .pipe(z.tuple([nodeAddress, nodeAddress]));
  const pairs = addressesOf(pair)
    .refine((all) => [0, 1].every((side) => new Set(all.map((one) => one[side])).size === all.length))
    .transform((all): readonly string[] => all.map((one) => one.join('=')));
  return option(pairs, {
    kind: 'list',
    placeholder: 'pair',
    range: 'a list of host:port=host:port without repeated addresses, like ringfold-2:7400=127.0.0.1:7410',
    default: '',
    meaning,
  });
}

/** Parses a list. A single text is split at its commas, so that an environment variable can hold several items. */
function listOf<Item extends ZodType>(item: Item) {
  const split = (given: unknown) =>
    typeof given === 'string'
      ? given
          .split(',')
          .map((part) => part.trim())
          .filter((part) => part !== '')
      : given;
  return z.preprocess(split, z.array(item).readonly());
}

/** Also splits each value of a repeated flag, because an address has no commas, unlike a file's name. */
function addressesOf<Item extends ZodType>(item: Item) {
  const split = (one: unknown) =>
    typeof one === 'string' ? one.split(',').map((part) => part.trim()) : [one];
  return z.preprocess((given) => (Array.isArray(given) ? given.flatMap(split) : given), listOf(item));
}

function numeric(parse: (text: string) => number | undefined, min: number, max: number) {
  const numberOf = (given: unknown) => (typeof given === 'string' ? parse(given) : given);
  return z.preprocess(numberOf, z.int().min(min).max(max));
}

function option<Schema extends ZodType>(
  schema: Schema,
  shown: Pick<OptionKind, 'placeholder' | 'range' | 'default' | 'meaning'> & { kind?: OptionKind['kind'] },
): OptionKind<Schema> {
  return { schema, ...shown, kind: shown.kind ?? 'value' };
}
