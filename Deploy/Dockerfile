# The image of Carillon: nodes, simulator and command line in one program.
#
#     docker build -f Deploy/Dockerfile -t carillon .
#
# Without a command it runs a node on a volume, alone or in a cluster (Docs/Hosting.md).
#
# To pin the base images, pass SWIFT_IMAGE and DEBIAN_IMAGE with digests that you have verified. Both must be of the
# same Debian release.
ARG SWIFT_VERSION=6.3.1
ARG DEBIAN_RELEASE=bookworm
ARG SWIFT_IMAGE=docker.io/library/swift:${SWIFT_VERSION}-${DEBIAN_RELEASE}
ARG DEBIAN_IMAGE=docker.io/library/debian:${DEBIAN_RELEASE}-slim

FROM ${SWIFT_IMAGE} AS build
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
        libzmq3-dev libnghttp2-dev libssl-dev libsqlite3-dev libtomlplusplus-dev libjemalloc-dev \
        libmicrohttpd-dev zlib1g-dev libcurl4-openssl-dev \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /build
# Tests stay out, so that changing one compiles nothing. Without its suites, the package names only two folders of them.
ENV CARILLON_TESTS=none
RUN mkdir -p Tests/Core/CoreFixtures/LoneNode Tests/Core/ClockLiterals \
    && touch Tests/Core/CoreFixtures/Empty.swift Tests/Core/ClockLiterals/Empty.swift
COPY Package.swift Deploy/release-flags.txt ./
COPY Sources Sources
# The compiler runs faster with jemalloc.
RUN echo "Compiling takes about 15 minutes on two CPUs." \
    && set -- --build-system native -c release --static-swift-stdlib \
    && LD_PRELOAD=libjemalloc.so.2 MALLOC_CONF=thp:always swift build "$@" --product carillon -debug-info-format none \
        --explicit-target-dependency-import-check error $(cat release-flags.txt) \
    && install -D -s "$(swift build "$@" --show-bin-path)/carillon" /out/carillon
# The names of library packages differ between releases, so they are taken from the binary.
RUN ldd /out/carillon | awk '$2 == "=>" { print "*/" $1 }' | xargs dpkg-query --search \
    | awk -F : '!/^diversion / { print $1 }' | sort -u >/out/libraries

FROM ${DEBIAN_IMAGE}
ARG SWIFT_VERSION
LABEL org.opencontainers.image.title="Carillon" \
    org.opencontainers.image.description="Delivers iOS Live Activity updates" \
    org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /out/libraries /tmp/libraries
# The Helm chart's rollout Job calls the Kubernetes API with curl and jq.
RUN apt-get update -qq \
    && DEBIAN_FRONTEND=noninteractive xargs -a /tmp/libraries apt-get install -y -qq --no-install-recommends \
        ca-certificates curl jq \
    && apt-get clean \
    && rm -rf /tmp/libraries /var/lib/apt/lists/* \
    && groupadd --system --gid 900 carillon \
    && useradd --system --uid 900 --gid 900 --home-dir /var/lib/carillon --shell /usr/sbin/nologin carillon \
    && mkdir -p /var/lib/carillon/single /var/lib/carillon/shared \
    && chown -R 900:900 /var/lib/carillon/*
COPY --from=build /out/carillon /usr/local/bin/carillon
# The licence, and a list of everything that is in here.
COPY LICENSE Deploy/contents.sh /usr/share/doc/carillon/
RUN cd /usr/share/doc/carillon \
    && version=$(carillon --version) \
    && sh contents.sh "${version#carillon }" "$SWIFT_VERSION" >contents.spdx \
    && rm contents.sh
COPY Deploy/match.json /var/lib/carillon/
WORKDIR /var/lib/carillon
USER 900:900
# Producers and admins, control plane, data plane of the mesh; HTTP for phones, callers, probes and metrics.
EXPOSE 7701 7711 7721 7771 7781 7791
# Drain: new events are refused, owned keys are handed over, requests in flight end.
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/carillon"]
CMD ["node", "--container"]
