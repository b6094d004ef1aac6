# shellcheck shell=bash
# Sourced by install.sh: the builds, one for each purpose.

swift_build() { # ARGUMENT...: the compiler spends a tenth of its time in malloc, and less in jemalloc's with huge pages
    LD_PRELOAD=libjemalloc.so.2 MALLOC_CONF=thp:always swift build --build-system native \
        --explicit-target-dependency-import-check error "$@"
}

# SwiftPM's total of steps grows as it goes, so a first build shows its time instead.
with_progress() { # CPU-MINUTES RESULT COMMAND...
    local cpus minutes line began=$SECONDS
    if [ -e "$2" ]; then
        "${@:3}"
        return
    fi
    # Most modules wait for each other, so further CPUs help little.
    cpus=$(nproc)
    minutes=$(($1 / (cpus < 3 ? cpus : 3) + 1))
    echo "The first build takes about $minutes minutes. Later ones compile only what has changed."
    "${@:3}" 2>&1 | while IFS= read -r line; do
        if [[ $line =~ ^\[[0-9]+/[0-9]+\]\ ((Compiling|Linking)\ [^ ]+) ]]; then
            printf '[%d:%02d of about %d:00] %s\n' $(((SECONDS - began) / 60)) $(((SECONDS - began) % 60)) "$minutes" \
                "${BASH_REMATCH[1]}"
        elif [[ ! $line =~ ^\[[0-9]+/[0-9]+\] ]]; then
            printf '%s\n' "$line"
        fi
    done
}

build_debug() { # ARGUMENT...: with the flags of the tests, so that quick and full runs share their modules
    # SwiftPM asks for a build file by file, and the compiler says for each module that Package.swift overrides that.
    CARILLON_FAST_TESTS=1 swift_build -debug-info-format none "$@" 2>&1 |
        sed -uE "/^(remark: Incremental compilation has been disabled|warning: ignoring '-enable-batch-mode')/d"
}

build_tests() { # builds everything with its tests, and nothing for debuggers
    with_progress 30 .build/debug/carillonPackageTests.xctest build_debug --build-tests
}

build_asserting() { # PRODUCT: the card stories or the program, optimized but with assertions, for runs of thousands
    CARILLON_TESTS=CardStory swift_build -c release --scratch-path .build/stories --product "$1" \
        -debug-info-format none -Xswiftc -enable-testing -Xswiftc -assert-config -Xswiftc Debug \
        -Xswiftc -enforce-exclusivity=unchecked
}

check_benchmarks() { # checks their types against the modules of the debug build, which takes seconds and no rapidjson
    local flags=() name package
    # SwiftPM derives the name for `package` access from the checkout's folder.
    package=$(grep -m 1 -oP '"-package-name","\K[^"]+' .build/debug.yaml | sed -n 1p)
    for name in Sources/Bindings/* .build/debug/CToml.build Tests/Benchmarks/CBaseline/include; do
        if [ -f "$name/module.modulemap" ]; then flags+=(-Xcc "-fmodule-map-file=$PWD/$name/module.modulemap"); fi
    done
    for name in ExistentialAny MemberImportVisibility InternalImportsByDefault; do
        flags+=(-enable-upcoming-feature "$name")
    done
    find Tests/Benchmarks -name '*.swift' -exec swiftc -typecheck -wmo -swift-version 6 -parse-as-library \
        -warnings-as-errors -module-name carillon_bench -package-name "$package" \
        -I .build/debug/Modules "${flags[@]}" {} +
    cc -fsyntax-only -Wall -Werror -I Tests/Benchmarks/CBaseline/include Tests/Benchmarks/*/*.c
}

build_optimised() { # PRODUCT. Tables of lines are all that backtraces and addr2line need
    # Deploy/Dockerfile reads these flags too. Only debug builds, and so the tests, check at run time that accesses to
    # an object do not overlap, and that an actor's closures run on its thread.
    local release_flags
    read -ra release_flags < <(paste -s Deploy/release-flags.txt)
    # SwiftPM locks its directory, so this one has its own and can run beside a debug build.
    swift_build -c release --scratch-path .build/optimised --static-swift-stdlib --product "$1" \
        "${release_flags[@]}" -debug-info-format none -Xswiftc -gline-tables-only
    ln -sfn optimised/release .build/release
}

build_release() { # builds the carillon command as it is shipped
    with_progress 27 .build/release/carillon build_optimised carillon
    carillon="$PWD/.build/release/carillon"
    export carillon
}

build_unoptimized() { # builds the carillon command as fast as it can be built
    with_progress 8 .build/unoptimized/release/carillon \
        swift_build -c release --scratch-path .build/unoptimized --static-swift-stdlib --product carillon \
        -debug-info-format none -Xswiftc -Onone -Xswiftc -assert-config -Xswiftc Release \
        -Xswiftc -enforce-exclusivity=unchecked -Xswiftc -no-emit-module-separately-wmo
    export carillon="$PWD/.build/unoptimized/release/carillon"
}

has_current_release() { # whether the release build is newer than all sources of the server
    [ -x .build/release/carillon ] && [ -z "$(
        find Package.swift Deploy/release-flags.txt Sources -regex 'Sources/Clients/\(Kotlin\|Python\|TypeScript\)' \
            -prune -o -type f -newer .build/release/carillon -print -quit
    )" ]
}
