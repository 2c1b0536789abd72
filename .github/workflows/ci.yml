# docs/internals/releases.md says what this needs.
name: CI
on:
  push:
    branches: [main]
    tags: ["v*"]
  pull_request:
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    container: {image: "debian:12", options: --privileged}
    timeout-minutes: 40
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with: {fetch-depth: 0} # the tests build former releases
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run

  build:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    container: {image: "debian:12", options: --privileged}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - name: The tag names the release in CHANGELOG.md
        run: test "v$(scripts/version)" = "$GITHUB_REF_NAME"
      - run: packaging/release
      - uses: actions/upload-artifact@v4
        with: {name: release, path: build-release}

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      REGISTRY: ${{ vars.REGISTRY }}
      PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
      LOGIN: ${{ vars.REGISTRY_USER || github.actor }}
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: {name: release, path: build-release}
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." build-release/*
      - run: |
          buildah login --username "$LOGIN" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
          helm registry login --username "$LOGIN" --password-stdin "${REGISTRY%%/*}" <<<"$PASSWORD"
      - run: packaging/publish "$REGISTRY"
