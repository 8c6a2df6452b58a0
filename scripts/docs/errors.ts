import { status } from '@grpc/grpc-js';
import { ERROR_CODES, type ErrorCode } from '../../src/core/errors.js';
import { STATUS_BY_CODE } from '../../src/server/error-mapping.js';
import { HTTP_STATUS_BY_CODE } from '../../src/server/http/problem.js';
import { exitCodeOf } from '../../src/tools/terminal/exit-codes.js';
import { ERROR_TEXTS } from './error-texts.js';
import { code, type Regions, table } from './markdown.js';

export function errorRegions(): Regions {
  const codes = Object.keys(ERROR_CODES) as ErrorCode[];
  const tableOf = (region: string) =>
    table(
      ['code', 'meaning', 'what to do'],
      codes
        .filter((name) => ERROR_TEXTS[name].region === region)
        .map((name) => [code(name), ERROR_TEXTS[name].meaning, ERROR_TEXTS[name].remedy]),
    );
  const regions = new Set(codes.map((name) => ERROR_TEXTS[name].region));
  return {
    ...Object.fromEntries([...regions].map((region) => [region, tableOf(region)])),
    statuses: table(['code', 'retryable', 'HTTP status', 'gRPC status', 'exit code'], codes.map(statusRow)),
  };
}

function statusRow(name: ErrorCode): string[] {
  return [
    code(name),
    ERROR_CODES[name] ? 'yes' : 'no',
    `${HTTP_STATUS_BY_CODE[name]}`,
    status[STATUS_BY_CODE[name]],
    `${exitCodeOf(name)}`,
  ];
}
