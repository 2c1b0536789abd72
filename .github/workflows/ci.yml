# docs/internals/releases.md says what this needs.
name: CI
on:
  push:
  pull_request:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch: # the same as at night
permissions:
  contents: read

jobs:
  test:
    if: github.event_name == 'push' || github.event_name == 'pull_request'
    runs-on: ubuntu-24.04
    container: {image: "debian:12", options: --privileged --init}
    timeout-minutes: 40
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with: {fetch-depth: 0} # the tests build the last release
      - uses: ./.github/prepare
      - run: .ci/run

  # Together, the slow parts take longer than one job may.
  list-parts:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "parts=$(.ci/slow --json)" >>"$GITHUB_OUTPUT"

  slow:
    needs: list-parts
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list-parts.outputs.parts) }}
    runs-on: ubuntu-24.04
    container: {image: "debian:12", options: --privileged --init}
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: ./.github/prepare
      - run: .ci/slow "$PART"
        env:
          PART: ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.part }}
          path: |
            build/slow
            build/failures

  build:
    if: startsWith(github.ref, 'refs/tags/v')
    needs: test
    runs-on: ubuntu-24.04
    container: {image: "debian:12", options: --privileged --init}
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with: {fetch-depth: 0}
      - uses: ./.github/prepare
      - run: .ci/check-tag "$GITHUB_REF_NAME"
      - run: packaging/release
      - uses: actions/upload-artifact@v4
        with: {name: release, path: build-release}

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with: {name: release, path: build-release}
      # This comes first because it can be repeated.
      - run: packaging/publish "$REGISTRY"
        env:
          REGISTRY: ${{ vars.REGISTRY }}
          REGISTRY_USER: ${{ vars.REGISTRY_USER || github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD || github.token }}
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." build-release/*
        env:
          GH_TOKEN: ${{ github.token }}
