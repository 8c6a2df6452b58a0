import { rowsOf } from '../../src/api/call.js';
import { CALLS } from '../../src/api/calls.js';
import { utf8Bytes, utf8Text } from '../../src/lib/bytes.js';
import type { Prng } from '../../src/lib/prng.js';
import { type PeoplePort, PeopleWorkload } from '../support/people-property/workload.js';
import { checkClientError } from './checkers/client-errors.js';
import { Violation } from './checkers/violation.js';
import type { ClientOptions } from './client-options.js';
import { ClientPort, type ClientRequest } from './client-port.js';
import { callThrough } from './outgoing-call.js';
import { SimClock } from './sim-clock.js';
import { SimNetwork } from './sim-network.js';

const TIMEOUT_MS = 1000;
const PAUSE_MS_MAX = 50;
const CALLS_BY_NAME = new Map(rowsOf(CALLS));

/** Identifies, links, unlinks and removes customers of its own at any node, and compares each person with an oracle. */
export class SimPeopleClient {
  readonly name: string;
  readonly workload: PeopleWorkload;
  private readonly network: SimNetwork;
  private isStopping = false;
  isDone = false;

  constructor(
    name: string,
    nodeIds: readonly string[],
    network: SimNetwork,
    random: Prng,
    options: Pick<ClientOptions, 'hasLoneReplicas'>,
  ) {
    const clock = new SimClock(network.time);
    const port: PeoplePort = {
      async call(call, request) {
        const method = CALLS_BY_NAME.get(call)!;
        const nodeId = ClientPort.nameOf(random.pick(nodeIds));
        const to = { nodeId, address: SimNetwork.addressOf(nodeId) };
        const sent: ClientRequest = { call, bytes: method.requestSerialize(request).toString('base64') };
        const deadlineMs = clock.monotonicMs() + TIMEOUT_MS;
        const answer = await callThrough(
          { network, from: name, to, clock },
          utf8Bytes(JSON.stringify(sent)),
          { deadlineMs },
        );
        return method.responseDeserialize(Buffer.from(JSON.parse(utf8Text(answer)).bytes, 'base64')) as never;
      },
      async afterFailure(error) {
        checkClientError(error, `${name} calls about people`, options);
        await network.time.sleep(random.between(1, PAUSE_MS_MAX));
      },
    };
    this.name = name;
    this.network = network;
    this.workload = new PeopleWorkload(name, port, random);
  }

  start(): void {
    this.workload
      .run(() => this.isStopping)
      .then(
        () => {
          this.isDone = true;
        },
        (thrown: Error) => this.network.time.fail(new Violation('people', thrown.message)),
      );
  }

  stop(): void {
    this.isStopping = true;
  }
}
