name: Gate

on:
  push:
    branches: ['**']
  pull_request:

permissions:
  contents: read

jobs:
  gate:
    uses: ./.github/workflows/run.yml
