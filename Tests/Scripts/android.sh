#!/usr/bin/env bash
# Lints and compiles the Kotlin library and the app in Docs/Android.md, and tests the library on the JVM, also against a
# real node. Arguments select tests by name, such as `NodeTests`. CARILLON_BINARY names a program that is built already.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"
source Tests/Clients/tools.sh

carillon=${CARILLON_BINARY:-}
if [ -z "$carillon" ]; then build_release; fi
CARILLON_BINARY=$(realpath "$carillon")
export CARILLON_BINARY
library=Sources/Clients/Kotlin
output=.build/android
app_lines_max=20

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

stage "lint"
JDK_JAVA_OPTIONS="${quick[*]}" ktlint --relative "$library/**/*.kt" "$library/*.kts" 'Tests/Kotlin/**/*.kt'

stage "compile"
rm -rf "$output"
mkdir -p "$output/app"
awk -v to="$output/app" '/^```/ { file = /kotlin/ ? to "/Block" ++count ".kt" : ""; next } file { print >file }' \
    Docs/Android.md
app_lines=$(grep -c . "$output/app/Block1.kt")
echo "Docs/Android.md: $app_lines lines of app code beside the notification"
if [ "$app_lines" -gt "$app_lines_max" ]; then
    echo "The app may have at most $app_lines_max lines." >&2
    exit 1
fi
# Android 7 has no Java API newer than 8.
compile() { JAVA_OPTS="-Xmx1g ${quick[*]}" kotlinc -Werror -Xjdk-release=8 "$@"; }
compile -Xexplicit-api=strict -d "$output/library" "$library/src/main/kotlin" Tests/Kotlin/Declarations
# A module of their own, so that they see only the public API. The tests get their own copy of the JSON reader.
compile -classpath "$output/library:$jars/kotlin-test.jar" -d "$output/tests" \
    "$output/app" Tests/Kotlin/{Cases,Harness} "$library/src/main/kotlin/carillon/kit/Json.kt"

stage "test"
java "${quick[@]}" -classpath "$output/library:$output/tests:$jars/kotlin-stdlib.jar:$jars/kotlin-test.jar" \
    carillon.tests.MainKt "$@"
stage "done"
