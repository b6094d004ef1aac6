#!/usr/bin/env bash
# Records the mesh frames of FullSamples.swift as a release's own code writes them, and takes that code from git.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."

if [ $# -ne 2 ]; then
    echo "usage: Tests/System/Compatibility/record_mesh.sh VERSION COMMIT" >&2
    exit 64
fi
recording="Tests/Fixtures/releases/$1/mesh-full.txt"
if [ -e "$recording" ]; then
    echo "$recording exists already." >&2
    exit 1
fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

git archive "$2:Sources/Formats" Codes LiveActivity Wire | tar -x -C "$work"
minor=$(sed -n 's/.*static let minor: UInt8 = //p' "$work/Wire/Mesh/MeshHeader.swift")
mkdir "$work/Recorder"
awk -F '// Since 2[.]' -v minor="$minor" 'NF == 1 || $2 + 0 <= minor + 0' \
    Tests/Formats/WireTests/Mesh/FullSamples.swift >"$work/Recorder/FullSamples.swift"
cat >"$work/Recorder/main.swift" <<'SWIFT'
import Wire

for (name, bytes) in FullSamples.frames(minor: MeshHeader.minor) {
    print(name, bytes.map { ($0 < 16 ? "0" : "") + String($0, radix: 16) }.joined())
}
SWIFT
cat >"$work/Package.swift" <<'SWIFT'
// swift-tools-version: 6.2
import PackageDescription

let package = Package(
    name: "recorder",
    targets: [
        .target(name: "Codes", path: "Codes"),
        .target(name: "LiveActivity", dependencies: ["Codes"], path: "LiveActivity"),
        .target(name: "Wire", dependencies: ["LiveActivity"], path: "Wire"),
        .executableTarget(name: "Recorder", dependencies: ["Wire"], path: "Recorder"),
    ])
for target in package.targets { target.swiftSettings = [.enableUpcomingFeature("InternalImportsByDefault")] }
SWIFT
swift build --package-path "$work" -Xlinker -lm >&2
"$work/.build/debug/Recorder" >"$work/frames"
mv "$work/frames" "$recording"
echo "$recording: $(wc -l <"$recording") frames of mesh protocol 2.$minor"
