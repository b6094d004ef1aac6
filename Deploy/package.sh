#!/usr/bin/env bash
# Builds the Debian package and the archives of the Helm chart and the iOS kit, with their checksums.
#
#     Deploy/package.sh [deb | chart | kit]
#
# The .deb is for this machine's distribution and architecture. CARILLON_BINARY names a release build to package;
# otherwise one is made. The files go to .build/packages, or to CARILLON_PACKAGES. Deploy/release/project.env has the
# repository and the maintainer, whom DEBFULLNAME and DEBEMAIL override.
source "$(dirname "${BASH_SOURCE[0]}")/install.sh"
source Deploy/release/project.sh

if [[ $# -gt 1 || ! ${1:-deb} =~ ^(deb|chart|kit)$ ]]; then
    echo "usage: Deploy/package.sh [deb | chart | kit]" >&2
    exit 64
fi
umask 022
output=${CARILLON_PACKAGES:-.build/packages}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tree="$work/debian/carillon"
mkdir -p "$output"
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
export SOURCE_DATE_EPOCH

maintainer=${MAINTAINER:-"Local build <$(id -un)@localhost>"}
maintainer_email=${maintainer##*<}
maintainer="${DEBFULLNAME:-${maintainer% <*}} <${DEBEMAIL:-${maintainer_email%>}}>"

write_notices() { # DIRECTORY: the two files that Debian's policy requires
    cat >"$1/copyright" <<EOF
Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/
Upstream-Name: carillon

Files: *
Copyright: The Carillon authors
License: Apache-2.0
 The full text is in /usr/share/common-licenses/Apache-2.0.
Comment: The program is linked with swift-foundation, which is under Apache-2.0
 too. Its UUID functions are Copyright (c) 2004 Apple Computer, Inc., under the
 three-clause BSD license; see /usr/share/common-licenses/BSD.
EOF
    gzip -9n >"$1/changelog.gz" <<EOF
carillon ($version) unstable; urgency=medium

  * See CHANGELOG.md in this directory.

 -- $maintainer  $(date -Ru -d "@$SOURCE_DATE_EPOCH")
EOF
}

install_files() {
    local share="$tree/usr/share"
    install -D "$carillon" "$tree/usr/bin/carillon"
    strip "$tree/usr/bin/carillon"
    install -D -m 644 -t "$tree/usr/lib/systemd/system" Deploy/debian/carillon.service
    install -D -m 600 Deploy/debian/default "$tree/etc/default/carillon"
    mkdir -p "$share"/{bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d,doc/carillon}
    "$carillon" completion bash >"$share/bash-completion/completions/carillon"
    "$carillon" completion zsh >"$share/zsh/vendor-completions/_carillon"
    "$carillon" completion fish >"$share/fish/vendor_completions.d/carillon.fish"
    cp -r --parents --no-preserve=mode README.md CHANGELOG.md cluster.toml Docs Deploy/monitoring "$share/doc/carillon"
    write_notices "$share/doc/carillon"
    install -D -t "$tree/DEBIAN" Deploy/debian/{postinst,prerm,postrm}
    echo /etc/default/carillon >"$tree/DEBIAN/conffiles"
    (cd "$tree" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
}

write_control() {
    local libraries
    touch "$work/debian/control" # dpkg-shlibdeps requires one
    libraries=$(cd "$work" && dpkg-shlibdeps -O "$tree/usr/bin/carillon")
    cat >"$tree/DEBIAN/control" <<EOF
Package: carillon
Version: $version
Architecture: $(dpkg --print-architecture)
Maintainer: $maintainer
Installed-Size: $(du -sk --apparent-size "$tree/usr" | cut -f 1)
Depends: ${libraries#shlibs:Depends=}, ca-certificates, passwd
Recommends: curl
Section: net
Priority: optional
Description: server that delivers iOS Live Activity updates
 Carillon validates and replicates updates from your backend, and sends the
 latest state to Apple's push service (APNs). This package contains the
 server, its command line and an APNs simulator.
EOF
    if [ -n "$repository_url" ]; then echo "Homepage: $repository_url" >>"$tree/DEBIAN/control"; fi
}

package_chart() { # a released chart runs the released image
    local chart="$work/carillon"
    cp -r Deploy/helm/carillon "$chart"
    if [ -n "$REPOSITORY" ]; then
        sed -i "s|^  repository: localhost/carillon$|  repository: $image_repository|" "$chart/values.yaml"
        echo "home: $repository_url" >>"$chart/Chart.yaml"
    fi
    rm -f "$output"/carillon-[0-9]*.tgz
    helm package "$chart" --destination "$output"
}

package_kit() {
    local kit="$work/CarillonKit" version
    mkdir "$kit"
    cp -r Sources/Clients/CarillonKit/* "$kit"
    version=$(sed -n 's/^  spec.version = "\(.*\)"$/\1/p' "$kit/CarillonKit.podspec")
    rm -f "$output"/CarillonKit*
    if [ -n "$REPOSITORY" ]; then
        sed -i "s|^repository = .*|repository = \"$repository_url\"|" "$kit/CarillonKit.podspec"
        cp "$kit/CarillonKit.podspec" "$output"
    fi
    tar -c -C "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" CarillonKit |
        gzip -9n >"$output/CarillonKit-$version.tar.gz"
}

if [ "${1:-deb}" = deb ]; then
    stage "Debian package"
    need_packages dpkg-dev binutils
    carillon=${CARILLON_BINARY:-}
    if [ -z "$carillon" ]; then
        need_swift
        need_packages "${build_packages[@]}"
        build_release
    fi
    if [[ $(readelf --dynamic "$carillon") == *libswiftCore* ]]; then
        echo "$carillon needs the Swift toolchain at run time. Package the binary that Deploy/build.sh builds." >&2
        exit 65
    fi
    version=$("$carillon" --version | awk '{ print $2 }')
    install_files
    write_control
    rm -f "$output"/carillon_*.deb
    dpkg-deb --root-owner-group -Zxz --build "$tree" "$output"
fi

if [ "${1:-chart}" = chart ]; then
    stage "Helm chart"
    need_helm
    package_chart
fi

if [ "${1:-kit}" = kit ]; then
    stage "iOS kit"
    package_kit
fi

stage "done"
(cd "$output" && sha256sum [Cc]arillon* >SHA256SUMS)
stat --format '%n: %s bytes' "$output"/[Cc]arillon*
