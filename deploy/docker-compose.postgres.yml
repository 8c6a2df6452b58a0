# PostgreSQL, and two nodes that keep their data in it:
#
#   docker compose -f deploy/docker-compose.postgres.yml up --wait
#   docker compose -f deploy/docker-compose.postgres.yml exec ringfold-1 ringfold status
#
# Clients on this machine connect to 127.0.0.1:7400 or :7410. The data is in the database's volume, and has no second
# copy. `docker compose -f deploy/docker-compose.postgres.yml down --volumes` deletes it.
name: ringfold-postgres

# Without the variable, the nodes get an empty volume.
x-model: &model ${MODEL_DIRECTORY:-no-model}:/model:ro

x-node: &node
  # The service `setup` builds it; no registry is asked.
  image: ringfold
  pull_policy: never
  volumes: [secrets:/secrets:ro, *model]
  depends_on:
    setup: { condition: service_completed_successfully }
    postgres: { condition: service_healthy }
  restart: unless-stopped
  # A stopping node may need 20 s for its calls and waiting webhooks. Compose would kill it after 10.
  stop_grace_period: 30s
  # A node sizes its heap and caches by this limit. See docs/reference/sizing.md.
  mem_limit: ${NODE_MEMORY:-1g}
  init: true
  working_dir: /model

x-environment: &environment
  # The database's image has no certificate, and this traffic stays on the containers' network.
  RINGFOLD_POSTGRES: postgres://ringfold@postgres/ringfold?sslmode=disable
  # This file has the password of the first start. An exported password takes precedence.
  PGPASSFILE: /secrets/pgpass
  PGPASSWORD: ${POSTGRES_PASSWORD:-}
  # Calls through a published port come from Docker's bridge, which a node without accounts would refuse as another
  # machine. Delete this before you publish a port beyond 127.0.0.1.
  RINGFOLD_INSECURE: "true"
  # Keep this list in step with `ports`. Clients on this machine find the nodes by it, and the nodes rely on it when
  # they decide whether to warn of open ports.
  RINGFOLD_PUBLISHED_ADDRESS: >-
    ringfold-1:7400=127.0.0.1:7400, ringfold-1:7401=127.0.0.1:7401, ringfold-1:7404=127.0.0.1:7404,
    ringfold-1:7405=127.0.0.1:7405, ringfold-1:7406=127.0.0.1:7406, ringfold-1:7407=127.0.0.1:7407,
    ringfold-2:7400=127.0.0.1:7410, ringfold-2:7401=127.0.0.1:7411, ringfold-2:7404=127.0.0.1:7414,
    ringfold-2:7405=127.0.0.1:7415, ringfold-2:7406=127.0.0.1:7416, ringfold-2:7407=127.0.0.1:7417
  # The tracking API accepts nothing until you run `ringfold write-key create`.
  RINGFOLD_TRACKING_LISTEN: 0.0.0.0:7407
  # Your model. The paths start at MODEL_DIRECTORY. See docs/guides/run-a-cluster.md.
  RINGFOLD_MODEL: ${MODEL_FILES:-${MODEL_DIRECTORY:+model.ts}}
  RINGFOLD_PREVIOUS_MODEL: ${PREVIOUS_MODEL_FILES:-}
  RINGFOLD_ACCEPT_CHANGE: ${ACCEPT_CHANGE:-}

services:
  # Creates the database's password at the first start, and exits.
  setup:
    image: ringfold
    build: ..
    # An image from an earlier version of the clone may not fit this file.
    pull_policy: build
    entrypoint: [node, /ringfold/scripts/compose-secrets.mjs, postgres-password, /secrets]
    environment:
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-}
    volumes: [secrets:/secrets]
    healthcheck: { disable: true }

  postgres:
    image: postgres:18
    environment:
      POSTGRES_USER: ringfold
      POSTGRES_PASSWORD_FILE: /secrets/password
    volumes: [postgres:/var/lib/postgresql, secrets:/secrets:ro]
    depends_on:
      setup: { condition: service_completed_successfully }
    # Over TCP, because the server that sets up a new database listens only on its socket.
    healthcheck:
      test: [CMD, pg_isready, --host=127.0.0.1, --username=ringfold]
      interval: 2s
      retries: 30
    restart: unless-stopped

  ringfold-1:
    <<: *node
    environment:
      <<: *environment
      RINGFOLD_ADVERTISE: ringfold-1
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
    ports:
      - 127.0.0.1:7410:7400
      - 127.0.0.1:7411:7401
      - 127.0.0.1:7414:7404
      - 127.0.0.1:7415:7405
      - 127.0.0.1:7416:7406
      - 127.0.0.1:7417:7407

volumes:
  postgres:
  secrets:
  no-model:
