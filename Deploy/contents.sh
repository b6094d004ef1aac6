#!/bin/sh
# Prints what the image contains as an SPDX 2.3 document: Carillon, what is linked into it, and every Debian package.
# Deploy/Dockerfile runs it in the image and keeps the answer at /usr/share/doc/carillon/contents.spdx.
#
#     contents.sh CARILLON-VERSION SWIFT-VERSION
set -eu
version=$1
swift=$2
release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)

package() { # ID NAME VERSION LICENSE SUPPLIER [PURL]
    printf '\nPackageName: %s\nSPDXID: SPDXRef-%s\nPackageVersion: %s\nPackageSupplier: %s\n' "$2" "$1" "$3" "$5"
    printf 'PackageDownloadLocation: NOASSERTION\nFilesAnalyzed: false\nPackageLicenseConcluded: NOASSERTION\n'
    printf 'PackageLicenseDeclared: %s\nPackageCopyrightText: NOASSERTION\n' "$4"
    [ -z "${6:-}" ] || printf 'ExternalRef: PACKAGE-MANAGER purl %s\n' "$6"
}

printf 'SPDXVersion: SPDX-2.3\nDataLicense: CC0-1.0\nSPDXID: SPDXRef-DOCUMENT\nDocumentName: carillon-%s\n' "$version"
printf 'DocumentNamespace: urn:uuid:%s\n' "$(cat /proc/sys/kernel/random/uuid)"
printf 'Creator: Tool: dpkg-query\nCreated: %s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)"

package carillon carillon "$version" Apache-2.0 NOASSERTION
package swift swift-runtime "$swift" Apache-2.0 NOASSERTION
package foundation swift-foundation "$swift" 'Apache-2.0 AND BSD-3-Clause' NOASSERTION
echo 'Relationship: SPDXRef-carillon STATIC_LINK SPDXRef-foundation'
echo 'Relationship: SPDXRef-DOCUMENT DESCRIBES SPDXRef-carillon'
echo 'Relationship: SPDXRef-carillon STATIC_LINK SPDXRef-swift'

# Licences of Debian packages are in their own files, /usr/share/doc/NAME/copyright.
# shellcheck disable=SC2016 # dpkg-query replaces these, not the shell
dpkg-query -W -f '${Package} ${Version} ${Architecture}\n' | while read -r name number architecture; do
    id=$(printf '%s' "deb-$name" | tr -c 'A-Za-z0-9.-' '-')
    # A plus and a colon mean something in a package URL.
    purl=$(printf '%s@%s' "$name" "$number" | sed 's/+/%2B/g; s/:/%3A/g; s/~/%7E/g')
    package "$id" "$name" "$number" NOASSERTION 'Organization: Debian' \
        "pkg:deb/debian/$purl?arch=$architecture&distro=$release"
    echo "Relationship: SPDXRef-carillon DEPENDS_ON SPDXRef-$id"
done
