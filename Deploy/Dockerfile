# The image of Carillon: nodes, simulator and command line in one program.
#
#     docker build -f Deploy/Dockerfile -t carillon .
#
# Both bases are named by their digests. Take newer ones when Debian or Swift has mended something:
# `docker buildx imagetools inspect debian:bookworm-slim` prints one. The digest decides which compiler is used, so
# change it together with SWIFT_VERSION.
ARG SWIFT_VERSION=6.3.1
ARG SWIFT_IMAGE=docker.io/library/swift:${SWIFT_VERSION}-bookworm@sha256:6599a94ba25ccf44d707a12319da7b7e57f3d92ec2b9d62819da9a4d41f01bff
ARG DEBIAN_IMAGE=docker.io/library/debian:bookworm-slim@sha256:abd67ffcfa541b485a3dff59865ab629aa048a6c613e639d36e7456b0b229241

FROM ${SWIFT_IMAGE} AS build
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
        libzmq3-dev libnghttp2-dev libssl-dev libsqlite3-dev libtomlplusplus-dev libjemalloc-dev \
        libmicrohttpd-dev zlib1g-dev \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /build
# Tests come along because the package names them; nothing of them is built.
COPY Package.swift ./
COPY Sources Sources
COPY Tests Tests
RUN swift build -c release --static-swift-stdlib --product carillon \
        --explicit-target-dependency-import-check error -Xswiftc -cross-module-optimization \
        -Xswiftc -enforce-exclusivity=unchecked -Xswiftc -disable-dynamic-actor-isolation \
    && install -D -s "$(swift build -c release --static-swift-stdlib --show-bin-path)/carillon" /out/carillon

FROM ${DEBIAN_IMAGE}
ARG SWIFT_VERSION
LABEL org.opencontainers.image.title="Carillon" \
    org.opencontainers.image.description="Delivers iOS Live Activity updates" \
    org.opencontainers.image.licenses="Apache-2.0"
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
        ca-certificates libzmq5 libnghttp2-14 libssl3 libsqlite3-0 libtomlplusplus3 libjemalloc2 libstdc++6 \
        libmicrohttpd12 zlib1g \
    && rm -rf /var/lib/apt/lists/* \
    && groupadd --system --gid 900 carillon \
    && useradd --system --uid 900 --gid 900 --home-dir /var/lib/carillon --shell /usr/sbin/nologin carillon \
    && mkdir -p /var/lib/carillon/data/keys /var/lib/carillon/data/simulator \
        /var/lib/carillon/data/n1 /var/lib/carillon/data/n2 /var/lib/carillon/data/n3 \
        /var/lib/carillon/keys-of/n1 /var/lib/carillon/keys-of/n2 /var/lib/carillon/keys-of/n3 \
        /var/lib/carillon/keys-of/ops /var/lib/carillon/keys-of/scores \
    && chown -R 900:900 /var/lib/carillon/data /var/lib/carillon/keys-of
COPY --from=build /out/carillon /usr/local/bin/carillon
# The licence, and a list of everything that is in here.
COPY LICENSE Deploy/contents.sh /usr/share/doc/carillon/
RUN cd /usr/share/doc/carillon \
    && sh contents.sh "$(carillon --version | awk '{ print $2 }')" "$SWIFT_VERSION" >contents.spdx \
    && rm contents.sh
# Relative paths of the configuration are relative to its directory, so databases and keys lie below data/ here.
COPY cluster.toml Deploy/match.json /var/lib/carillon/
WORKDIR /var/lib/carillon
USER 900:900
# Producers and admins, control plane, data plane of the mesh; HTTP for callers, probes and metrics.
EXPOSE 7701 7711 7721 7781 7791
# Drain: new events are refused, owned keys are handed over, requests in flight end.
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/carillon"]
CMD ["--help"]
