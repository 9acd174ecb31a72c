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
    runs-on: ubuntu-latest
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
          java-version: 17
          gpg-private-key: ${{ secrets.GPG_PRIVATE_KEY }}
      - name: Check that the tag matches the version and the changelog
        run: |
          version=$(./mvnw -q help:evaluate -Dexpression=project.version -DforceStdout)
          test "v$version" = "$GITHUB_REF_NAME"
          grep -qF "## $version (" CHANGELOG.md
      - name: Build and sign the bundle
        run: |
          ./mvnw -ntp deploy -Prelease,sign -DskipTests -pl redlock-spring-boot-starter -am
          find target/staging -name 'maven-metadata.xml*' -delete
          jar --create --no-manifest --file target/redlock-bundle.zip -C target/staging io
        env:
          MAVEN_GPG_PASSPHRASE: ${{ secrets.GPG_PASSPHRASE }}
      - name: Create a draft release
        run: gh release create "$GITHUB_REF_NAME" target/redlock-bundle.zip --draft --verify-tag --notes-file CHANGELOG.md
        env:
          GH_TOKEN: ${{ github.token }}
