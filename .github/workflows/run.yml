# One call of .ci/run, in the container that the tests need.
name: Run

on:
  workflow_call:
    inputs:
      arguments:
        type: string
        default: ''
      thorough:
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    # The thorough mode draws new seeds and takes hours.
    timeout-minutes: ${{ inputs.thorough && 360 || 45 }}
    env:
      RINGFOLD_THOROUGH: ${{ inputs.thorough && '1' || '0' }}
    container:
      # Node.js, on the Debian whose packages .ci/install-programs names.
      image: node:26-bookworm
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
      - name: Run the tests
        env:
          ARGUMENTS: ${{ inputs.arguments }}
        run: |
          read -ra arguments <<<"$ARGUMENTS"
          .ci/run "${arguments[@]}"
        shell: bash
