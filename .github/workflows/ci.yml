# ci.yml - runs .ci/run on Debian 12. No forge has run this file yet; see CONTRIBUTING.md.
name: CI
on: [push, pull_request]
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  debian-12:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: debian:12
      # Tests mount disks and make namespaces. --init reaps the processes that they have killed.
      options: --privileged --init
    steps:
      - name: Install git, without which the checkout is no clone
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # Tests compare with the last release.
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - name: Run the tests
        run: |
          git config --system --add safe.directory '*'
          bash .ci/run
