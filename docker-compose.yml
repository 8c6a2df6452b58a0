# Three nodes that make one cluster:
#
#   docker compose up --wait
#   docker compose exec ringfold-1 ringfold status
#
# Clients on this machine connect to 127.0.0.1:7400, :7410 or :7420, and find the other nodes. The ports need no token, so
# they are closed to other machines. The volumes keep the data and the cluster key. `docker compose down --volumes` deletes both.

# Without the variable, the nodes get an empty volume.
x-model: &model ${MODEL_DIRECTORY:-no-model}:/model:ro

x-node: &node
  # The service `setup` builds it; no registry is asked.
  image: ringfold
  pull_policy: never
  # All three may found the cluster, and one does when all are there. At later starts they go on as they were.
  command: [start, --bootstrap, --join, ringfold-1:7403, --join, ringfold-2:7403, --join, ringfold-3:7403]
  depends_on:
    setup: { condition: service_completed_successfully }
  restart: unless-stopped
  # A stopping node may need 20 s for its calls and waiting webhooks. Compose would kill it after 10.
  stop_grace_period: 30s
  # A node sizes its heap and caches by this limit. See docs/reference/sizing.md.
  mem_limit: ${NODE_MEMORY:-1g}
  init: true
  working_dir: /model

x-environment: &environment
  # This file has the cluster key. An exported key takes precedence.
  RINGFOLD_CONFIG: /secrets/ringfold.json
  RINGFOLD_GOSSIP_KEY: ${RINGFOLD_GOSSIP_KEY:-}
  # The ports of operators, nodes, gossip, monitoring and HTTP follow that of clients: 7401 to 7406.
  RINGFOLD_LISTEN: 0.0.0.0:7400
  # Calls through a published port come from Docker's bridge, which a node without accounts would refuse as another
  # machine. Delete this before you publish a port beyond 127.0.0.1.
  RINGFOLD_INSECURE: "true"
  # Keep this list in step with `ports`. Clients on this machine find the nodes by it, and the nodes rely on it when
  # they decide whether to warn of open ports.
  RINGFOLD_PUBLISHED_ADDRESS: >-
    ringfold-1:7400=127.0.0.1:7400, ringfold-1:7401=127.0.0.1:7401, ringfold-1:7404=127.0.0.1:7404,
    ringfold-1:7405=127.0.0.1:7405, ringfold-1:7406=127.0.0.1:7406, ringfold-1:7407=127.0.0.1:7407,
    ringfold-2:7400=127.0.0.1:7410, ringfold-2:7401=127.0.0.1:7411, ringfold-2:7404=127.0.0.1:7414,
    ringfold-2:7405=127.0.0.1:7415, ringfold-2:7406=127.0.0.1:7416, ringfold-2:7407=127.0.0.1:7417,
    ringfold-3:7400=127.0.0.1:7420, ringfold-3:7401=127.0.0.1:7421, ringfold-3:7404=127.0.0.1:7424,
    ringfold-3:7405=127.0.0.1:7425, ringfold-3:7406=127.0.0.1:7426, ringfold-3:7407=127.0.0.1:7427
  # The tracking API accepts nothing until you run `ringfold write-key create`.
  RINGFOLD_TRACKING_LISTEN: 0.0.0.0:7407
  # Your model. The paths start at MODEL_DIRECTORY. See docs/guides/run-a-cluster.md.
  RINGFOLD_MODEL: ${MODEL_FILES:-${MODEL_DIRECTORY:+model.ts}}
  RINGFOLD_PREVIOUS_MODEL: ${PREVIOUS_MODEL_FILES:-}
  RINGFOLD_ACCEPT_CHANGE: ${ACCEPT_CHANGE:-}

services:
  # Creates the cluster key at the first start, and exits.
  setup:
    image: ringfold
    build: .
    # An image from an earlier version of the clone may not fit this file.
    pull_policy: build
    entrypoint: [node, /ringfold/scripts/compose-secrets.mjs, cluster-key, /secrets]
    environment:
      RINGFOLD_GOSSIP_KEY: ${RINGFOLD_GOSSIP_KEY:-}
    volumes: [secrets:/secrets]
    healthcheck: { disable: true }

  ringfold-1:
    <<: *node
    environment:
      <<: *environment
      RINGFOLD_ADVERTISE: ringfold-1
    volumes: [ringfold-1:/data, secrets:/secrets:ro, *model]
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
    volumes: [ringfold-2:/data, secrets:/secrets:ro, *model]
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
    volumes: [ringfold-3:/data, secrets:/secrets:ro, *model]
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
  secrets:
  no-model:
