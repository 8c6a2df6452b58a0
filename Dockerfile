FROM node:26-bookworm-slim AS build
WORKDIR /ringfold
COPY package.json package-lock.json ./
# No package needs its scripts: native parts come compiled.
RUN npm ci --ignore-scripts
COPY tsconfig.json tsconfig.build.json ./
COPY proto proto
COPY scripts scripts
COPY src src
COPY console console
RUN npm run build
# `ringfold sql` needs DuckDB, an optional peer. As a required one, it survives the pruning.
RUN npm pkg delete devDependencies.@duckdb/node-api peerDependenciesMeta && npm prune --omit=dev --ignore-scripts

FROM node:26-bookworm-slim
WORKDIR /ringfold
COPY --from=build /ringfold/node_modules node_modules
COPY --from=build /ringfold/dist dist
COPY package.json LICENSE ./
# Help texts and hints name pages of the manual.
COPY docs docs
COPY scripts/healthcheck.mjs scripts/compose-forward.mjs scripts/compose-secrets.mjs scripts/
# COPY keeps the modes of the clone, whose umask may hide its files from other users.
RUN chmod -R a+rX dist docs scripts package.json LICENSE
# A new volume takes the owner of the directory on which it is mounted.
RUN ln -s /ringfold/dist/main.js /usr/local/bin/ringfold && mkdir /data /secrets && chown node:node /data /secrets
USER node
# The other ports follow that of clients. Without RINGFOLD_GOSSIP_KEY, and RINGFOLD_ADVERTISE (the name or address that
# others reach the container by), a node does not start on these. Set ports here and not by flags: the health check
# reads them, too. Other machines and containers are refused until `ringfold access grant` has run in a node's container.
ENV NODE_ENV=production \
    RINGFOLD_DATA_DIR=/data \
    RINGFOLD_LISTEN=0.0.0.0:7400
# Makes glibc return large buffers to the system when they are freed (docs/reference/sizing.md).
ENV MALLOC_MMAP_THRESHOLD_=65536
VOLUME /data
# Clients, operators, other nodes, gossip, monitoring, HTTP for clients, HTTP for operators, and tracking if
# RINGFOLD_TRACKING_LISTEN is 0.0.0.0:7407.
EXPOSE 7400 7401 7402 7403/udp 7403/tcp 7404 7405 7406 7407
# Asks /readyz?partial, because proxies and Swarm drop unhealthy containers: a node stays healthy while only some
# partitions are down. A new cluster waits for all of its nodes. A node checks its whole store before it listens, so the
# start period is an hour. It ends at the first success.
HEALTHCHECK --interval=5s --timeout=4s --start-period=3600s --retries=3 \
  CMD ["node", "/ringfold/scripts/healthcheck.mjs"]
ENTRYPOINT ["ringfold"]
CMD ["start"]
