# Adds `ringfold forward` to the cluster of docker-compose.yml. See docs/guides/forward-events.md.
#
#   export RINGFOLD_WEBHOOK_SECRET=whsec_$(openssl rand -base64 32)     # keep it: the receiver needs it too
#   export FORWARD_ARGUMENTS='win-back --url https://example.com/in --segment lapsed'
#   docker compose -f docker-compose.yml -f deploy/docker-compose.forward.yml up --detach
#
# No shell reads FORWARD_ARGUMENTS, so & ; | * and $ are plain characters. Put quotes around a value with spaces, and a
# backslash before a literal quote.
#
# Each `up` needs the variables, so keep them in the file .env, in single quotes. Without them the forwarder does not
# start. If nothing arrives, read the log of the service `forward`.

services:
  forward:
    image: ringfold
    pull_policy: never
    # In `command`, Compose would drop everything after the & of a URL.
    entrypoint: [node, /ringfold/scripts/compose-forward.mjs]
    environment:
      FORWARD_ARGUMENTS: ${FORWARD_ARGUMENTS:-}
      RINGFOLD_ADDRESS: ringfold-1:7400,ringfold-2:7400,ringfold-3:7400
      RINGFOLD_WEBHOOK_SECRET: ${RINGFOLD_WEBHOOK_SECRET:-}
      RINGFOLD_WEBHOOK_HEADERS: ${RINGFOLD_WEBHOOK_HEADERS:-}
      # Needed once the cluster has accounts.
      RINGFOLD_TOKEN: ${FORWARD_TOKEN:-}
    depends_on:
      ringfold-1: { condition: service_healthy }
    # The image's health check is for nodes.
    healthcheck: { disable: true }
    # A request in flight can take 15 s.
    stop_grace_period: 30s
    restart: unless-stopped
    init: true
