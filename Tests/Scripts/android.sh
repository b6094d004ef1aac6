#!/usr/bin/env bash
# Lints and compiles the Kotlin library and the app in Docs/Examples/Android, and tests the library on the JVM, also
# against a real node. Arguments select tests by name, such as `NodeTests`. CARILLON_BINARY names a program that is
# built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/System/Clients/tools.sh

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
CARILLON_BINARY=$(realpath "$carillon")
export CARILLON_BINARY
library=Sources/Clients/Kotlin
sample=Docs/Examples/Android
output=.build/android

stage "tools"
need_packages python3 curl openssl
need_conda java 'openjdk=21'
export CONDA_PREFIX="$libraries/java" JAVA_HOME="$libraries/java/lib/jvm"
if [ ! -x "$CONDA_PREFIX/bin/kotlinc" ] || [ ! -x "$CONDA_PREFIX/bin/ktlint" ]; then
    echo "conda-forge packages to install into .build/libraries/java: kotlin ktlint"
    micromamba install --quiet --yes --prefix "$CONDA_PREFIX" --channel conda-forge openjdk=21 kotlin=2.3 ktlint=1.8
fi
jars="$CONDA_PREFIX/libexec/kotlin/lib"
# These JVMs end before their optimizing compiler would pay off.
quick=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC)

mkdir -p "$output"

# unless_done NAME COMMAND...: skips a step that has passed with the same tools and the same files in `inputs`.
unless_done() {
    local stamp="$output/$1.done" checksum
    checksum=$(find "${BASH_SOURCE[0]}" "$CONDA_PREFIX/conda-meta/history" "${inputs[@]}" -type f -print0 |
        sort -z | xargs -0 sha256sum | sha256sum)
    if [ "$(cat "$stamp" 2>/dev/null)" = "$checksum" ]; then return; fi
    rm -rf "$stamp" "${output:?}/$1"
    "${@:2}"
    echo "$checksum" >"$stamp"
}

stage "lint and compile"
# Each line of the guide's code is a line of the sample, apart from its indentation.
if awk '/^```/ { code = /kotlin|xml/; next } code && NF { $1 = $1; print }' Docs/Android.md |
    grep -vxFf <(find "$sample/app/src" -type f -exec awk 'NF { $1 = $1; print }' {} +); then
    echo "These lines of Docs/Android.md are not in $sample." >&2
    exit 1
fi
inputs=("$library" "$sample" Tests/Mobile/Kotlin)
JDK_JAVA_OPTIONS="${quick[*]}" unless_done lint ktlint --relative {"$library","$sample"}/{'**/*.kt','**/*.kts'} \
    'Tests/Mobile/Kotlin/**/*.kt' '!**/build/**' &
lint=$!
trap wait EXIT
# Android 7 has no Java API newer than 8.
compile() { JAVA_OPTS="-Xmx1g ${quick[*]}" kotlinc -Werror -Xjdk-release=8 "$@"; }
inputs=("$library/src/main/kotlin" Tests/Mobile/Kotlin/Declarations)
unless_done library compile -Xexplicit-api=strict -d "$output/library" "${inputs[@]}"
# A module of their own, so that they see only the public API. The tests get their own copy of the JSON reader.
sources=("$sample/app/src/main/kotlin" Tests/Mobile/Kotlin/{Cases,Harness}
    "$library/src/main/kotlin/carillon/kit/Json.kt")
inputs+=("${sources[@]}")
unless_done tests compile -classpath "$output/library:$jars/kotlin-test.jar" -d "$output/tests" "${sources[@]}"
wait "$lint"

stage "test"
java "${quick[@]}" -classpath "$output/library:$output/tests:$jars/kotlin-stdlib.jar:$jars/kotlin-test.jar" \
    carillon.tests.MainKt "$@"
stage "done"
