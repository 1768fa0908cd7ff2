# One static program on an empty image.
FROM golang:1.27-bookworm AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -tags nomsgpack -buildvcs=false -trimpath -ldflags="-s -w" -o /out/caucus ./cmd/caucus \
    && mkdir -p /out/state /out/root && mkdir -m 1777 /out/root/tmp

FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/ca-certificates.crt
COPY --from=build /out/caucus /caucus
# Named volumes take their owner from here when they are first mounted.
COPY --from=build --chown=65532:65532 /out/state /state
COPY --from=build --chown=65532:65532 /out/state /shared
COPY --from=build /out/root /
COPY configs/*.yaml /configs/
ENV CAUCUS_STATE_DIR=/state
USER 65532:65532
ENTRYPOINT ["/caucus"]
CMD ["serve"]
