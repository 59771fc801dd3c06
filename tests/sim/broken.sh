#!/usr/bin/env bash
#  broken.sh - proves that the simulator's checkers work. Each patch in broken/ is one deliberate
#  mistake in a node, the Redis gateway or the C client. The checker that its header names must find
#  it, on its own, within a few hundred seeds. A header may name a file of unit tests instead.
#
#      make broken [BROKEN='NAME ...']        all of them, or those named
#
#  It compiles the patched files in a temporary folder. CC, CFLAGS and SEEDS may be set. make sets
#  WHOLE to the objects and libraries of the unpatched simulator, LIBS to the other libraries, and
#  INCLUDES to the flags for their headers.
#  Exit status: 0 if each mistake is caught, and the unpatched build passes all checkers.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
seeds=${SEEDS:-400}
schedules=30
rare_from=50
known=(--known "$root/tests/known-failures")
cc=${CC:-cc}
read -r -a flags <<<"${CFLAGS:--O1}"
read -r -a whole <<<"${WHOLE:?run make broken in the build folder}"
read -r -a libs <<<"${LIBS:-}"
read -r -a includes <<<"${INCLUDES:-}"
work=$(mktemp -d "${TMPDIR:-/tmp}/cartwheel-broken.XXXXXX")
trap 'rm -rf "$work"' EXIT

#  compile TREE OUT PATCH: makes an object in OUT for each file of TREE that PATCH changes.
compile () {
    local file
    mkdir -p "$2"
    while read -r file; do
        $cc -D_GNU_SOURCE "${flags[@]}" -I "$1" "${includes[@]}" -c "$1/$file" -o "$2/${file//\//_}.o" || return 1
    done < <(sed -n 's|^+++ b/\([^[:space:]]*\.c\).*|\1|p' "$3")
}

#  link PROGRAM OBJECT ... (`cc` may have arguments, as CC may)
link () {
    local program=$1
    shift
    $cc "${flags[@]}" -o "$program" "$@" "${libs[@]}"
}

#  plant TREE PATCH: fills TREE with copies of the top folders that PATCH changes, and links to the rest.
plant () {
    local folder
    mkdir -p "$1"
    for folder in actors client core messages simulator store tests tools; do
        if grep -q "^+++ b/$folder/" "$2"; then
            tar -C "$root" --exclude=node_modules -c "$folder" | tar -C "$1" -x
        else
            ln -s "$root/$folder" "$1/"
        fi
    done
}

#  try_unit NAME FILE OBJECT ...: one of the unit tests in FILE must fail with these objects.
try_unit () {
    local name=$1 file=$2 program="$work/try/$1/unit" object objects=()
    shift 2
    for object in "$@"; do
        [[ $object == *main.o ]] || objects+=("$object")
    done
    link "$program" -O0 -D_GNU_SOURCE -I "$root" -I "$root/tests/plain" "$root/$file" "${objects[@]}" ||
        { echo "FAILED $name: $file does not compile"; return 1; }
    if "$program" >/dev/null 2>&1; then
        echo "FAILED $name: $file did not catch it"
        return 1
    fi
    echo "caught $name by $file"
}

#  try NAME: prints one line about the mistake; fails if it is not caught.
try () {
    local name=$1 patch="$root/tests/sim/broken/$1.patch" own="$work/try/$1" checker story first most output seed twice=1
    local tree="$own/tree"
    checker=$(sed -n 's/^checker: //p' "$patch")
    story=$(sed -n 's/^story: //p' "$patch")
    story=${story:-plain}
    most=$(sed -n 's/^seeds: //p' "$patch") # of a mistake that takes long to show
    most=${most:-$seeds}
    first=$(sed -n 's/^first: //p' "$patch") # of a rare mistake: a seed that found it
    plant "$tree" "$patch"
    if ! patch --directory="$tree" --strip=1 --fuzz=0 --silent --no-backup-if-mismatch <"$patch" >"$own.log"; then
        echo "FAILED $name: the patch does not fit the sources any more"
        sed 's/^/    /' "$own.log"
        return 1
    fi
    if ! compile "$tree" "$own/mutant" "$patch" ||
        ! link "$own/broken" "$own"/mutant/*.o "${whole[@]}"; then
        echo "FAILED $name: it does not compile"
        return 1
    fi
    file=$(sed -n 's/^test: //p' "$patch")
    if [ -n "$file" ]; then
        try_unit "$name" "$file" "$own"/mutant/*.o "${whole[@]}"
        return
    fi
    [ "$checker" = same-trace ] || twice=0
    local run=("$own/broken" --story "$story" --checker "$checker" --twice "$twice" "${known[@]}")
    if grep -qx 'shards: yes' "$patch"; then run+=(--shards); else run+=(--no-shards); fi
    if grep -qx 'redis: yes' "$patch"; then run+=(--redis); else run+=(--no-redis); fi
    grep -qx 'samples: yes' "$patch" || run+=(--no-samples)
    # A change of an actor shifts the timing of all runs. The scenario of the named seed still suits
    # the mistake, so other schedules of it come before other seeds. A low seed means a common
    # mistake, which the next seeds find sooner.
    local schedule
    for ((schedule = 0; ${first:-1} >= rare_from && schedule <= schedules; schedule++)); do
        output=$("${run[@]}" --seed "$first" --schedule "$schedule" 2>&1) || true
        if grep -q "^FAILED seed $first checker $checker:" <<<"$output"; then
            echo "caught $name by $checker at seed $first of $story, schedule $schedule"
            rm -rf "$own"
            return 0
        fi
    done
    output=$("${run[@]}" --first "${first:-1}" --seeds "$most" --stop 2>&1) || true
    seed=$(sed -n "s/^FAILED seed \([0-9]*\) checker $checker:.*/\1/p" <<<"$output" | head -n 1)
    if [ -z "$seed" ]; then
        echo "FAILED $name: $checker did not catch it in $most seeds"
        tail -n 3 <<<"$output" | sed 's/^/    /'
        return 1
    fi
    echo "caught $name by $checker at seed $seed of $story"
    rm -rf "$own"
}

names=("$@")
if [ ${#names[@]} -eq 0 ]; then
    for patch in "$root"/tests/sim/broken/*.patch; do
        name=${patch##*/}
        names+=("${name%.patch}")
    done
    link "$work/sim" "${whole[@]}"
    "$work/sim" --seeds 25 "${known[@]}" >"$work/log" || {
        cat "$work/log"
        echo "FAILED: the simulator is not content with the sources as they are"
        exit 1
    }
fi
#  One job for each core. Each prints its result in one piece when it ends.
mkdir -p "$work/try"
missed=0
running=0
reap () {
    wait -n || missed=$((missed + 1))
    running=$((running - 1))
}
for name in "${names[@]}"; do
    if [ "$running" -ge "$(nproc)" ]; then
        reap
    fi
    (said=$(try "$name") && status=0 || status=$?
     echo "$said"
     exit "$status") &
    running=$((running + 1))
done
while [ "$running" -gt 0 ]; do
    reap
done
echo "broken builds: ${#names[@]} tried, $missed not caught"
[ "$missed" -eq 0 ]
