#!/usr/bin/env bash
# Looks for bytes that a decoder, or what its values go into, does not bear (Tests/Formats/DecoderTests), with
# libFuzzer. `fuzz.sh [--seconds N] [--skip-build] [NAME...]`: every decoder, or those named, for 600 or N seconds each.
# These are seconds of a processor, so that a run on a busy machine takes longer and finds as much.
# Each corpus is kept in Tests/Formats/DecoderTests/Inputs: whole in Corpora, for the next run, and a sample that the
# ordinary tests read. An input that ends the program goes to Found, so that they fail until it is mended.
source "$(dirname "${BASH_SOURCE[0]}")/../../Deploy/install.sh"

seconds=600
build=yes
while [ $# -gt 0 ]; do
    case $1 in
        --seconds) seconds=${2:?--seconds needs a number} && shift 2 ;;
        --skip-build) build= && shift ;;
        -*) echo "usage: Tests/Scripts/fuzz.sh [--seconds N] [--skip-build] [NAME...]" >&2 && exit 64 ;;
        *) break ;;
    esac
done

# A build of its own: every branch of it reports to the fuzzer. It holds the decoders and what they stand on.
home=.build-fuzzer
fuzzer=$home/release/carillon-fuzzer
if [ -n "$build" ]; then
    need_swift
    need_packages "${build_packages[@]}" xz-utils
    CARILLON_FUZZER=1 nice -n 15 swift build --build-system native -c release --sanitize=fuzzer --scratch-path "$home" \
        --product carillon-fuzzer -Xswiftc -enable-testing
fi

tests=Tests/Formats/DecoderTests
if [ $# -eq 0 ]; then
    for file in "$tests"/Inputs/*.base64; do set -- "$@" "$(basename "$file" .base64)"; done
fi
export SWIFT_BACKTRACE=enable=no

unpack() { # FILE FOLDER: one input a line
    local number=0 line
    [ -f "$1" ] || return 0
    while read -r line; do
        number=$((number + 1))
        base64 -d <<<"$line" >"$2/$(basename "$1" .base64)-$number"
    done <"$1"
}

pack() { # FOLDER NAME: a sample of all sizes up to 1 KiB, one a line; few where each input meets whole nodes
    local file count=100
    case $2 in producer | control | data | rows | log | snapshot | http2-*) count=30 ;; esac
    # The names of the files are hashes, so the first ones are a random choice.
    while read -r file; do
        base64 -w 0 "$file" && echo
    done < <(find "$1" -type f -size +0 -size -1025c | sort | head -n "$count")
}

processor_seconds() { # PID
    awk -v hertz="$(getconf CLK_TCK)" '{ print int(($14 + $15) / hertz) }' "/proc/$1/stat" 2>/dev/null
}

fuzz() { # FOLDER NAME: sets `used`, and ends as the fuzzer does
    # The time-out counts time on the wall, of which a fuzzer that gives way to everybody needs much.
    nice -n 19 "$fuzzer" "$1" -max_len=8192 -timeout=300 -rss_limit_mb=3000 -print_final_stats=1 \
        -artifact_prefix="$home/crashes/$2-" &
    local pid=$! now
    trap 'kill "$pid" 2>/dev/null' EXIT
    used=0
    while [ "$used" -lt "$seconds" ] && now=$(processor_seconds "$pid"); do
        used=$now
        sleep 1
    done
    kill -USR1 "$pid" 2>/dev/null || true
    trap - EXIT
    wait "$pid"
}

failed=0
for name in "$@"; do
    export CARILLON_DECODER=$name
    corpus=$home/corpus/$name
    log=$home/$name.log
    mkdir -p "$corpus" "$home/crashes" "$tests/Inputs/Corpora"
    unpack "$tests/Inputs/$name.base64" "$corpus"
    unpack "$tests/Inputs/Found/$name.base64" "$corpus"
    archive=$tests/Inputs/Corpora/$name.tar.xz
    if [ -f "$archive" ]; then tar -xf "$archive" -C "$corpus"; fi
    status=0
    fuzz "$corpus" "$name" >"$log" 2>&1 || status=$?
    runs=$(sed -n 's/^stat::number_of_executed_units: *//p' "$log")
    edges=$(grep -aoE 'cov: [0-9]+' "$log" | tail -n 1 | cut -d' ' -f2)
    echo "$name: $used s, ${runs:-?} runs, ${edges:-?} edges, exit status $status"
    if [ "$status" -ne 0 ]; then
        failed=1
        crash=$(sed -n 's/^.*Test unit written to //p' "$log" | tail -n 1)
        echo "    reproduce: CARILLON_DECODER=$name $fuzzer ${crash:-(see $log)}"
        if [ -n "$crash" ]; then
            mkdir -p "$tests/Inputs/Found"
            { base64 -w 0 "$crash" && echo; } >>"$tests/Inputs/Found/$name.base64"
        fi
        continue
    fi
    rm -rf "$corpus.least"
    mkdir "$corpus.least"
    nice -n 15 "$fuzzer" -set_cover_merge=1 "$corpus.least" "$corpus" >>"$log" 2>&1
    pack "$corpus.least" "$name" >"$tests/Inputs/$name.base64"
    tar -cJf "$archive" --sort=name --mtime=@0 --owner=0 --group=0 --numeric-owner -C "$corpus.least" .
done
exit "$failed"
