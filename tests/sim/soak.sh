#!/usr/bin/env bash
#  soak.sh - runs random seeds on all cores, each in every story, until the time is over. Prints each
#  failure and totals.
#
#      SOAK_SECONDS=3600 tests/sim/soak.sh tests/sim/sim
#
#  SOAK_FIRST is the first seed; the default is random. Each core has its own range of seeds.
#  SOAK_OPS is the number of operations of each seed; by default a seed draws it.
#  Exit status: 0 if no seed failed.
set -euo pipefail

sim=$1
seconds=${SOAK_SECONDS:-3600}
first=${SOAK_FIRST:-$(($(od -An -N4 -tu4 /dev/urandom) * 1000))}
cores=$(nproc)
work=$(mktemp -d "${TMPDIR:-/tmp}/cartwheel-soak.XXXXXX")
workers=()
# shellcheck disable=SC2317,SC2329 # the trap calls it
finish () {
    for worker in "${workers[@]}"; do
        kill "$worker" 2>/dev/null || true
    done
    rm -rf "$work"
}
trap finish EXIT
trap 'exit 130' INT TERM

echo "soak: $seconds s on $cores cores, seeds from $first on"
for ((core = 0; core < cores; core++)); do
    "$sim" --for "$seconds" --stories --keep-going --twice 10 ${SOAK_OPS:+--ops "$SOAK_OPS"} \
        --first $((first + core * 100000000)) >"$work/$core" 2>&1 &
    workers+=($!)
done
failed=0
for worker in "${workers[@]}"; do
    wait "$worker" || failed=1
done
workers=()
for log in "$work"/*; do
    grep -A 2 '^FAILED' "$log" || true
    grep '^KNOWN' "$log" || true
    grep -q '^sim: [0-9]* seeds' "$log" || { echo 'soak: a worker ended early:'; tail -n 5 "$log"; }
done

#  Adds up the numbers in the workers' summary lines, word by word.
awk '
    /^(clients|faults):|messages between nodes|^sim:/ {
        line = $0
        kind = /^clients:/ ? 1 : /^faults:/ ? 2 : /^sim:/ ? 4 : 3
        count = split (line, words, " ")
        for (i = 1; i <= count; i++) {
            tail = words[i]
            sub (/^[0-9.]+/, "", tail)
            if (words[i] ~ /^[0-9]/) {
                sum[kind, i] += words[i]
                shape[kind, i] = tail
                number[kind, i] = 1
            } else if (!((kind, i) in number))
                shape[kind, i] = words[i]
        }
        if (count > length_of[kind])
            length_of[kind] = count
    }
    END {
        for (kind = 1; kind <= 4; kind++) {
            line = ""
            for (i = 1; i <= length_of[kind]; i++)
                line = line (i > 1 ? " " : "") \
                    ((kind, i) in number ? sprintf ("%.0f", sum[kind, i]) : "") shape[kind, i]
            if (line != "")
                print line
        }
    }' "$work"/*
exit "$failed"
