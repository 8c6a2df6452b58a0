# Gives the nodes of docker-compose.yml the signing secrets of shops' webhooks. The directory has one file for each
# write key, with the key's name. The user with the id 1000 must be able to read the files.
#
#   export WEBHOOK_SECRETS=/etc/ringfold/webhooks
#   docker compose -f docker-compose.yml -f deploy/docker-compose.webhooks.yml up --build --wait

x-secrets: &secrets
  environment:
    RINGFOLD_WEBHOOK_SECRETS: /etc/ringfold/webhooks
  volumes:
    - ${WEBHOOK_SECRETS:?export the directory with the secrets}:/etc/ringfold/webhooks:ro

services:
  ringfold-1: *secrets
  ringfold-2: *secrets
  ringfold-3: *secrets
