import { freePorts } from '../../bench/free-ports.js';
import { grpcPeer, NODE_TLS, SMALL_BOUNDS } from '../adapters/grpc-peer/grpc-peers.js';
import { peerTransportConformance } from './peer-transport.js';

// The suite restarts transports at their addresses.
const ports = await freePorts(256);
let usedCount = 0;
const nextAddress = () => `127.0.0.1:${ports[usedCount++ % ports.length]}`;

peerTransportConformance('gRPC with a cluster key', () => ({
  ...SMALL_BOUNDS,
  transport: (nodeId, at) => grpcPeer({ nodeId, listen: at ?? nextAddress() }),
}));

peerTransportConformance('gRPC with certificates', () => ({
  ...SMALL_BOUNDS,
  transport: (nodeId, at) => grpcPeer({ nodeId, listen: at ?? nextAddress(), keys: [], tls: NODE_TLS }),
}));

peerTransportConformance('gRPC with nothing', () => ({
  ...SMALL_BOUNDS,
  transport: (nodeId, at) => grpcPeer({ nodeId, listen: at ?? nextAddress(), keys: [] }),
}));
