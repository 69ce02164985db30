name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/ci.yml
    with:
      parts: '["lint fast", "processes", "virtual", "long"]'

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - name: Compare the tag with the version
        run: |
          if ! grep -qF "<Version>${GITHUB_REF_NAME#v}</Version>" Directory.Build.props; then
            echo "The tag $GITHUB_REF_NAME does not match the version in Directory.Build.props." >&2
            exit 1
          fi
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - run: infra/release.sh artifacts/release linux-x64 linux-arm64 linux-musl-x64 osx-x64 osx-arm64
      - name: Attach the files to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: gh release create "$GITHUB_REF_NAME" artifacts/release/* --draft --verify-tag --generate-notes
