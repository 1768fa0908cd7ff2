name: release

on:
  push:
    tags: ["v*"]

permissions: {}

jobs:
  check:
    uses: ./.github/workflows/check.yml
    permissions:
      contents: read

  release:
    needs: check
    runs-on: ubuntu-latest
    timeout-minutes: 40
    permissions:
      contents: write # to attach the files
      packages: write # to push the image
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-go@v6
        with:
          go-version: "1.27"
          check-latest: true
          cache: false # all that people download is built here
      - run: make release
      - name: The tag is the number in version.go
        run: dist/caucus-linux-amd64 version | grep -F "caucus ${GITHUB_REF_NAME#v} "
      - run: echo "IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}" >>"$GITHUB_ENV"
      - run: make image IMAGE="$IMAGE"
      - name: The image runs
        run: docker run --rm "$IMAGE" version | grep -F "caucus ${GITHUB_REF_NAME#v} "
      - name: Push the image
        run: |
          echo "$GH_TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          docker push "$IMAGE"
        env:
          GH_TOKEN: ${{ github.token }}
      - run: gh release create "$GITHUB_REF_NAME" dist/* --verify-tag --notes "CHANGELOG.md says what is new. The image is $IMAGE."
        env:
          GH_TOKEN: ${{ github.token }}
