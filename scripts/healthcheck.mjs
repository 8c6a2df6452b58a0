// Ends with 0 when the node of this container should get callers, else with 1 and the reasons. The image's HEALTHCHECK runs it.
// It finds the node by the environment that both have.
import { get } from 'node:http';

const TIMEOUT_MS = 2_500;
/** Unless it is set, the port for monitoring follows that of clients. */
const PORTS_AFTER_CLIENTS = 4;

const { RINGFOLD_METRICS_LISTEN: metrics, RINGFOLD_LISTEN: clients } = process.env;
const { hostname, port } = new URL(`tcp://${metrics || clients || '127.0.0.1:7400'}`);
const target = {
  // Connecting to 0.0.0.0 or :: reaches this machine.
  host: hostname.replace(/[[\]]/g, ''),
  port: Number(port) + (metrics ? 0 : PORTS_AFTER_CLIENTS),
};
const request = get({ ...target, path: '/readyz?partial', timeout: TIMEOUT_MS }, (response) => {
  response.pipe(process.stdout);
  response.on('end', () => process.exit(response.statusCode === 200 ? 0 : 1));
});
request.on('timeout', () => request.destroy(new Error(`no answer within ${TIMEOUT_MS} ms`)));
request.on('error', (error) => {
  console.log(`not ready: ${error.message}`);
  process.exit(1);
});
