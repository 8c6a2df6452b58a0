name: Release

on:
  push:
    # A prerelease such as v1.0.0-rc.1 must not become `latest`, so it does not match.
    tags: ['v[0-9]+.[0-9]+.[0-9]+']

permissions: {}

jobs:
  ci:
    uses: ./.github/workflows/all.yml
    permissions:
      contents: read

  # Dependencies run their code in this job, so it has no right to publish.
  pack:
    needs: ci
    runs-on: ubuntu-24.04
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Check that the tag is the version
        run: |
          version=$(node --print "require('./package.json').version")
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has version $version."
            exit 1
          fi
      - name: Pack the npm packages
        run: |
          # npm checks provenance against this field, and the READMEs link to it.
          npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
          npm ci --ignore-scripts
          npm run build:client
          npm run build:emmett
          mkdir -p packages/npm
          npm pack --pack-destination packages/npm . ./dist-client ./dist-emmett
      - name: Build the Python package
        run: |
          node --input-type=module --eval "
            import { copyMarkdown } from './scripts/copy-markdown.mjs';
            copyMarkdown('clients/python/README.md', 'clients/python/README.md');"
          pipx run build --outdir packages/python clients/python
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: packages
          if-no-files-found: error

  npm:
    needs: pack
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      id-token: write
    strategy:
      # A version cannot be published twice. With a job for each package, a failed one can run again alone.
      fail-fast: false
      matrix:
        package: [ringfold, ringfold-client, ringfold-emmett]
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # Trusted publishing: npm 11.5.1 and later exchange the job's identity for a token, and add provenance.
      - run: npm publish "./npm/$PACKAGE-${GITHUB_REF_NAME#v}.tgz" --access public
        env:
          PACKAGE: ${{ matrix.package }}

  pypi:
    needs: pack
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: packages
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: python

  image:
    needs: pack
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Build the image
        run: |
          # The name of an image must be in lower case.
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          docker build --tag "$image:${GITHUB_REF_NAME#v}" --tag "$image:latest" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
      - name: Push the image
        run: |
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          docker push --all-tags "ghcr.io/${GITHUB_REPOSITORY,,}"
        env:
          TOKEN: ${{ github.token }}
