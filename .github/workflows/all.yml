name: All tests

on:
  schedule:
    - cron: '17 1 * * *'
  # The release calls it.
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        part:
          - gate
          - slow
          - process --shard=1/3
          - process --shard=2/3
          - process --shard=3/3
          - simulated
    uses: ./.github/workflows/run.yml
    with:
      arguments: all ${{ matrix.part }}
      thorough: ${{ github.event_name == 'schedule' }}

  compose:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build the image, and start a cluster from it
        run: |
          docker compose up --wait
          docker compose exec -T ringfold-1 ringfold append alice registered '{"name":"Alice"}'
          docker compose exec -T ringfold-2 ringfold get alice
          docker compose down --volumes
      - name: Start nodes on PostgreSQL
        env:
          COMPOSE_FILE: deploy/docker-compose.postgres.yml
        run: |
          docker compose up --wait
          docker compose exec -T ringfold-1 ringfold append bob registered '{"name":"Bob"}'
          docker compose exec -T ringfold-2 ringfold get bob
