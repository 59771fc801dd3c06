#!/usr/bin/env bash
#  broken.sh - proves that tests/cluster/test_import_model.py works. Each patch in broken/ is one
#  deliberate mistake in tools/export/import_plan.c, which the test must find.
#
#      make broken-import [BROKEN='NAME ...']
#
#  COMPILE is the compiler with its flags. REST names the other objects and the libraries of
#  `cartwheel`.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
root=$here/../..
work=$(mktemp -d "${TMPDIR:-/tmp}/cartwheel-broken.XXXXXX")
trap 'rm -rf "$work"' EXIT
[ $# -gt 0 ] || set -- "$here"/broken/*.patch

status=0
for name in "$@"; do
    name=$(basename "$name" .patch)
    patch --silent --output="$work/import_plan.c" "$root/tools/export/import_plan.c" "$here/broken/$name.patch"
    # shellcheck disable=SC2086 # both are words
    $COMPILE -I "$root" -I "$root/tools/export" -o "$work/cartwheel" "$work/import_plan.c" $REST
    CARTWHEEL_BUILD=$work SEED=1 "$PYTHON3" "$root/tests/cluster/test_import_model.py" --failfast \
        >"$work/log" 2>&1 || true
    if grep -q '^AssertionError: .*against the model' "$work/log"; then
        echo "caught $name by the model of imports"
    else
        echo "FAILED $name: the model of imports did not catch it"
        tail -n 5 "$work/log" | sed 's/^/    /'
        status=1
    fi
done
exit "$status"
