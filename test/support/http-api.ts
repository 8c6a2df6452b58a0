import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { type RequestOptions, request as secureRequest } from 'node:https';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';

export interface HttpOptions extends Omit<RequestOptions, 'headers'> {
  headers?: Record<string, string>;
  json?: unknown;
  /** Sent as it is, as JSON unless the headers say otherwise. */
  body?: string | Buffer;
}

/** Unlike `fetch`, it sends any path and any header unchanged. */
export async function openHttp(
  url: string,
  line: string,
  { json, body = JSON.stringify(json), ...options }: HttpOptions = {},
): Promise<IncomingMessage> {
  const [method, path] = line.split(' ');
  const headers = { ...(body !== undefined && { 'content-type': 'application/json' }), ...options.headers };
  const sent = (url.startsWith('https') ? secureRequest : request)(url, {
    ...options,
    method,
    path,
    headers,
  });
  // A server that closes resets connections; before the answer, `once` reports that.
  sent.on('error', () => undefined);
  const [response] = await once(sent.end(body), 'response');
  return response;
}

/** `askHttp(node.httpUrl, 'GET /v1/customers/ana')` */
export async function askHttp(url: string, line: string, options?: HttpOptions) {
  const response = await openHttp(url, line, options);
  const { statusCode: status, headers } = response;
  const body = await text(response);
  const isJson = body !== '' && headers['content-type']?.includes('json');
  return { status, headers, text: body, json: isJson ? JSON.parse(body) : undefined };
}

/** The Server-Sent Events of an answer. */
export async function* messagesIn(response: IncomingMessage) {
  let fields: Record<string, string> = {};
  for await (const line of createInterface(response)) {
    const [name = ''] = line.split(':');
    fields[name] = line.slice(name.length + 2);
    if (line !== '') continue;
    if (fields.data !== undefined)
      yield { name: fields.event ?? 'message', id: fields.id!, json: JSON.parse(fields.data) };
    fields = {};
  }
}
