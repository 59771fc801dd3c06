#!/usr/bin/env bash
#  broken.sh - proves that the tests of imports, backups and rounds work. Each patch in broken/ is
#  one deliberate mistake in one file. Its line `Test:` names the test that must find it.
#
#      make broken OF=import [BROKEN='NAME ...']
#
#  COMPILE is the compiler with its flags. COMMAND names the objects and libraries of `cartwheel`,
#  and BACKUP, GATEWAY, KEY and REPLICA those of four programs of unit tests.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
root=$here/../..
work=$(mktemp -d "${TMPDIR:-/tmp}/cartwheel-broken.XXXXXX")
trap 'rm -rf "$work"' EXIT
[ $# -gt 0 ] || set -- "$here"/broken/*.patch

s_link () { # WORDS: links the patched $source, which hides its twin in a library
    local rest
    read -r -a rest <<<"$1"
    $COMPILE -I "$root" -I "$root/${source%/*}" -o "$work/cartwheel" "$work/broken.c" "${rest[@]}"
}

status=0
for name in "$@"; do
    name=$(basename "$name" .patch)
    file=$here/broken/$name.patch
    source=$(sed -n 's|^+++ b/||p' "$file")
    read -r test method < <(sed -n 's/^Test: //p' "$file")
    patch --fuzz=0 --silent --output="$work/broken.c" "$root/$source" "$file"
    script=$root/tests/${test%/*}/test_${test##*/}.py
    if [ -f "$script" ]; then
        s_link "$COMMAND"
        CARTWHEEL_BUILD=$work SEED=1 "$PYTHON3" "$script" \
            --failfast -k "${method:-test}" >"$work/log" 2>&1 || true
    else
        case $test in
        tools/backup/*) s_link "$BACKUP" ;;
        tools/gateways/*) s_link "$GATEWAY" ;;
        core/key/*) s_link "$KEY" ;;
        *) s_link "$REPLICA" ;;
        esac
        TMPDIR=$work "$work/cartwheel" --filter "${test##*/}/*" >"$work/log" 2>&1 || true
    fi
    # unittest puts a message behind the difference of two values, which may have several lines.
    if grep -qE '(^AssertionError: .*| : )against the model|: Assertion [Ff]ailed|\.[ch]:[0-9]+: failed: ' "$work/log"; then
        echo "caught $name by $test"
    else
        echo "FAILED $name: $test did not catch it"
        tail -n 40 "$work/log" | sed 's/^/    /'
        status=1
    fi
done
exit "$status"
