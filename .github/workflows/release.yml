name: release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  build:
    uses: ./.github/workflows/build.yml

  release:
    needs: build
    # This protected environment holds the signing secrets.
    environment: release
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          gpg-private-key: ${{ secrets.GPG_PRIVATE_KEY }}
      - name: Check the namespace and the tag, and build the signed bundle
        run: scripts/bundle.sh "$GITHUB_REF_NAME"
        env:
          MAVEN_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
      - name: Create a draft release
        run: gh release create "$GITHUB_REF_NAME" target/redlock-bundle.zip --draft --verify-tag --notes-file target/release-notes.md
        env:
          GH_TOKEN: ${{ github.token }}
