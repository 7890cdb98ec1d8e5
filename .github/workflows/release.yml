# A tag such as v2.0.0 makes a draft release if all tests pass. Publishing that draft pushes the image.
# A run that is started by hand is a rehearsal: it tests and builds everything, but publishes nothing.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  release:
    types: [published]
  workflow_dispatch:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - name: Check that the tag names the version of the source
        if: github.ref_type == 'tag'
        run: |
          version=$(sed -n 's|.*<VersionPrefix>\(.*\)</VersionPrefix>.*|\1|p' Directory.Build.props)
          [ "$GITHUB_REF_NAME" = "v$version" ] ||
            { echo "the tag is $GITHUB_REF_NAME, but Directory.Build.props says $version" >&2; exit 1; }

  # The tests also run before the image is pushed, because a person can publish a release that was never a draft.
  tests:
    needs: version
    uses: ./.github/workflows/tests.yml

  long-tests:
    needs: version
    uses: ./.github/workflows/long-tests.yml

  native-tests:
    needs: version
    uses: ./.github/workflows/native.yml

  archive:
    if: github.event_name != 'release'
    needs: version
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, runtime: linux-x64}
          - {runner: ubuntu-24.04-arm, runtime: linux-arm64}
    runs-on: ${{ matrix.runner }}
    # A native program needs a C library as new as that of its build, and the runner's is too new for Debian 12.
    container: debian:12
    timeout-minutes: 60
    env:
      RUNTIME: ${{ matrix.runtime }}
    steps:
      - name: Install git, a linker, and what the SDK needs
        run: |
          apt-get update
          apt-get install --yes --no-install-recommends binutils ca-certificates curl git gcc libc6-dev libicu72
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      - run: .ci/native
      - name: Write the archive, and check its programs
        run: |
          archive=$(VECTRON_BIN=$PWD/artifacts/native .ci/archive "$RUNTIME" artifacts/release)
          tar -xzf "$archive" -C artifacts
          artifacts/vectron-placementdriver/vectron-placementdriver -version
          artifacts/vectron-placementdriver/vectron-pd --version
          artifacts/vectron-placementdriver/vectron-worker-check --version
          .ci/check-glibc artifacts/vectron-placementdriver/vectron-{placementdriver,pd,worker-check}
          tar -czf "${archive%.tar.gz}-symbols.tar.gz" -C artifacts/native/server vectron-placementdriver.dbg \
            -C ../cli vectron-pd.dbg -C ../workercheck vectron-worker-check.dbg
      - uses: actions/upload-artifact@v6.0.0
        with:
          name: release-${{ matrix.runtime }}
          path: artifacts/release
          if-no-files-found: error

  packages:
    needs: archive
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - uses: actions/setup-dotnet@v5.0.0
        with:
          global-json-file: global.json
      - run: dotnet restore --locked-mode
      - run: .ci/supply-chain --release
      - run: .ci/pack --no-archives
      - uses: actions/download-artifact@v7.0.0
        with:
          name: release-linux-x64
          path: artifacts/packages
      - run: .ci/packages
      - name: Collect the packages and the bills of materials
        run: |
          mkdir artifacts/release
          cp artifacts/packages/*.nupkg artifacts/sbom/* artifacts/release
      - uses: actions/upload-artifact@v6.0.0
        with:
          name: release-packages
          path: artifacts/release
          if-no-files-found: error

  image:
    needs: version
    strategy:
      matrix:
        include:
          - {runner: ubuntu-24.04, arch: amd64}
          - {runner: ubuntu-24.04-arm, arch: arm64}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    env:
      ARCH: ${{ matrix.arch }}
    steps:
      - uses: actions/checkout@v5.0.0
        with:
          persist-credentials: false
      - name: Build the image, and start its programs
        run: |
          docker build --build-arg SourceRevisionId="$(git rev-parse HEAD)" --build-arg TreatWarningsAsErrors=true \
            --label org.opencontainers.image.source="$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
            --tag "vectron-placementdriver:$ARCH" .
          .ci/check-image "vectron-placementdriver:$ARCH"
      - if: github.event_name == 'release'
        run: docker save --output "$ARCH.tar" "vectron-placementdriver:$ARCH"
      - if: github.event_name == 'release'
        uses: actions/upload-artifact@v6.0.0
        with:
          name: image-${{ matrix.arch }}
          path: ${{ matrix.arch }}.tar
          if-no-files-found: error
          retention-days: 1

  assets:
    needs: packages
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/download-artifact@v7.0.0
        with:
          pattern: release-*
          merge-multiple: true
      - name: Write the checksums
        run: |
          sha256sum -- * >"$RUNNER_TEMP/SHA256SUMS"
          mv "$RUNNER_TEMP/SHA256SUMS" .
      - uses: actions/upload-artifact@v6.0.0
        with:
          name: assets
          path: .
          if-no-files-found: error

  draft:
    if: github.event_name == 'push'
    needs: [tests, long-tests, native-tests, assets, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7.0.0
        with:
          name: assets
      - name: Make the draft
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          docs=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "${GITHUB_REF_NAME#v}" \
            --notes "Read the [changelog]($docs/CHANGELOG.md) and [how to upgrade]($docs/upgrading.md)." \
            ./*

  push-image:
    if: github.event_name == 'release'
    needs: [tests, long-tests, native-tests, image]
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v7.0.0
        with:
          pattern: image-*
          merge-multiple: true
      - name: Push both architectures under one name
        env:
          TOKEN: ${{ github.token }}
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin <<<"$TOKEN"
          for arch in amd64 arm64; do
            docker load --input $arch.tar
            docker tag vectron-placementdriver:$arch "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create --tag "$image" "$image-amd64" "$image-arm64"
