name: Release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: write

jobs:
  release:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - run: rustup default 1.100
      - name: Compare the tag with the version
        run: |
          package=$(cargo pkgid --locked --package synod)
          test "v${package##*[#@]}" = "$GITHUB_REF_NAME"
      - uses: taiki-e/create-gh-release-action@v1
        with:
          changelog: CHANGELOG.md
          token: ${{ secrets.GITHUB_TOKEN }}

  binaries:
    needs: release
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, windows-latest]
        program: [{ bin: synod, package: cli }, { bin: synod-kv, package: kv }]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v5
      - run: rustup default 1.100
      - uses: taiki-e/upload-rust-binary-action@v1
        with:
          bin: ${{ matrix.program.bin }}
          # At the root, `synod` would be the program that builds commands on demand.
          manifest-path: ${{ matrix.program.package }}/Cargo.toml
          include: LICENSE-APACHE,LICENSE-MIT,README.md
          checksum: sha256
          token: ${{ secrets.GITHUB_TOKEN }}
