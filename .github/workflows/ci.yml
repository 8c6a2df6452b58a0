name: CI

on:
  push:
    branches: ['**']
  pull_request:
  workflow_call:
  schedule:
    - cron: '17 1 * * *'

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    # The nightly run is the thorough mode, which draws new seeds and takes hours.
    timeout-minutes: ${{ github.event_name == 'schedule' && 360 || 45 }}
    strategy:
      fail-fast: false
      matrix:
        part:
          - readme
          - check
          - image-node
          - slow
          - process --shard=1/3
          - process --shard=2/3
          - process --shard=3/3
          - simulated
    env:
      RINGFOLD_THOROUGH: ${{ github.event_name == 'schedule' && '1' || '0' }}
    container:
      # The oldest supported Node.js, on the Debian whose packages .ci/install-programs names.
      image: node:20-bookworm
      # Tests create namespaces and mount small disks. They also kill processes, which an init must reap.
      options: --privileged --init
    steps:
      - uses: actions/checkout@v6
        with:
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - name: Take over the checkout, because git refuses a repository of another user
        run: chown -R root:root .
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
          post-cleanup: none
      - name: Install npm 11, because npm 10 builds the package even with --ignore-scripts
        run: npm install --global npm@11
      - run: .ci/run ${{ matrix.part }}

  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build the image, and start a cluster from it
        run: |
          RINGFOLD_GOSSIP_KEY=$(openssl rand -base64 32)
          export RINGFOLD_GOSSIP_KEY
          docker compose up --build --wait
          docker compose exec -T ringfold-1 ringfold append alice registered '{"name":"Alice"}'
          docker compose exec -T ringfold-2 ringfold get alice
          docker compose down --volumes
      - name: Start nodes on PostgreSQL
        env:
          COMPOSE_FILE: deploy/docker-compose.postgres.yml
        run: |
          POSTGRES_PASSWORD=$(openssl rand -hex 16)
          export POSTGRES_PASSWORD
          docker compose up --build --wait
          docker compose exec -T ringfold-1 ringfold append bob registered '{"name":"Bob"}'
          docker compose exec -T ringfold-2 ringfold get bob
