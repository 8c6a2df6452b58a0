# Three nodes that make one cluster:
#
#   export RINGFOLD_GOSSIP_KEY=$(openssl rand -base64 32)     # keep it: all nodes need the same one, at every start
#   docker compose up --build --wait
#   docker compose exec ringfold-1 ringfold status
#
# Clients on this machine connect to any of 127.0.0.1:7400, :7410 and :7420. Nobody on another machine can: the ports of
# clients and operators let in whoever reaches them. Data outlives the containers, in the volumes; `docker compose down
# --volumes` throws it away.

x-node: &node
  # The first service builds it; no registry is asked.
  image: ringfold
  pull_policy: never
  # All three may found the cluster, and one does when all are there. At later starts they go on as they were.
  command: [start, --bootstrap, --join, ringfold-1:7403, --join, ringfold-2:7403, --join, ringfold-3:7403]
  restart: unless-stopped
  init: true

x-environment: &environment
  RINGFOLD_GOSSIP_KEY: "${RINGFOLD_GOSSIP_KEY:?make a key with `openssl rand -base64 32` and export it}"
  # The ports of operators, nodes, gossip, monitoring and HTTP follow that of clients: 7401 to 7406.
  RINGFOLD_LISTEN: 0.0.0.0:7400
  # The tracking API accepts nothing until you run `ringfold write-key create`.
  RINGFOLD_TRACKING_LISTEN: 0.0.0.0:7407

services:
  ringfold-1:
    <<: *node
    build: .
    environment:
      <<: *environment
      RINGFOLD_ADVERTISE: ringfold-1
    volumes: [ringfold-1:/data]
    ports:
      - 127.0.0.1:7400:7400
      - 127.0.0.1:7401:7401
      - 127.0.0.1:7404:7404
      - 127.0.0.1:7405:7405
      - 127.0.0.1:7406:7406
      - 127.0.0.1:7407:7407

  ringfold-2:
    <<: *node
    environment:
      <<: *environment
      RINGFOLD_ADVERTISE: ringfold-2
    volumes: [ringfold-2:/data]
    ports:
      - 127.0.0.1:7410:7400
      - 127.0.0.1:7411:7401
      - 127.0.0.1:7414:7404
      - 127.0.0.1:7415:7405
      - 127.0.0.1:7416:7406
      - 127.0.0.1:7417:7407

  ringfold-3:
    <<: *node
    environment:
      <<: *environment
      RINGFOLD_ADVERTISE: ringfold-3
    volumes: [ringfold-3:/data]
    ports:
      - 127.0.0.1:7420:7400
      - 127.0.0.1:7421:7401
      - 127.0.0.1:7424:7404
      - 127.0.0.1:7425:7405
      - 127.0.0.1:7426:7406
      - 127.0.0.1:7427:7407

volumes:
  ringfold-1:
  ringfold-2:
  ringfold-3:
