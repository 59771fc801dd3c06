#!/usr/bin/env bash
#  test_count.sh - count.awk counts as passed only what has passed; failures.awk names the rest.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
failed=0

s_expect () { # TITLE STATUS LOG OUTPUT: \n parts the lines of both texts
    local found
    found=$(printf '%b\n' "$3" | awk -v status="$2" -v excuses='no IPv6' -f "$here/count.awk")
    [ "$found" != "$(printf '%b' "$4")" ] || return 0
    printf 'FAIL: %s, but the count is:\n  %s\n' "$1" "${found//$'\n'/$'\n'  }"
    failed=1
}

s_expect 'a stage without counts is one test' 0 'built' '1 0 0 0'
s_expect 'the exit status counts' 2 'test_a: 3 passed, 0 failed' '3 1 0 0'
s_expect 'a summary needs no name' 0 '2 passed, 0 failed, 0 skipped' '2 0 0 0'
s_expect 'a crash fails once' 1 \
    '[====] Synthesis: Tested: 3 | Passing: \033[0;32m1\033[0m | Failing: 2 | Crashing: 1' '1 2 0 0'
s_expect 'shell tests and broken builds count' 1 \
    'PASS: a.sh\nFAIL: b.sh\nPASS: tests/core/unit\ncaught c by lag\nFAILED d: missed' '2 2 0 0'
s_expect 'a summary may name a folder' 0 'tools/test_a: 2 passed, 0 failed' '2 0 0 0'
s_expect 'unittest counts' 0 'test_a (A) ... ok\ntest_b (A) ... skipped no IPv6' \
    '1 0 1 0\nSKIP: test_b (A) ... skipped no IPv6'
s_expect 'node:test counts' 1 'ok 1 - a # SKIP no IPv6\n# pass 3\n# fail 2' \
    '3 2 1 0\nSKIP: ok 1 - a # SKIP no IPv6'
s_expect 'a skipped test has not passed' 0 \
    'Ran 2 tests in 1s\nOK (skipped=1)\nSKIP: a.B.c: no IPv6\ntest_a: 1 passed, 0 failed' \
    '1 0 1 0\nSKIP: a.B.c: no IPv6'
s_expect 'a stage that only skips has not passed' 0 '[SKIP] a::b: no IPv6' \
    '0 0 1 0\nSKIP: a::b: no IPv6'
s_expect 'a skip without an excuse fails' 0 'SKIP: a.sh' \
    '0 1 0 0\nFAIL: skipped, but this machine can run it: a.sh'
s_expect 'a known failure counts once, and has not passed' 0 'KNOWN: twin\nKNOWN: twin, first in seed 7' \
    '0 0 0 1\nKNOWN: twin'

found=$(printf '%b\n' 'FAIL: tests/a/unit' 'a::good' '[----] /src/tests/a.c:7: failed: b == 1' \
    '[----] /src/tests/a.c:7: failed: b == 1' '[FAIL] a::bad: signal 0, status 1' \
    '[\033[0;34m----\033[0m] a.c:9: Assertion Failed' '[----]   ' '[----]   row 2' '[FAIL] a::worse' |
    awk -v source=/src/ -f "$here/failures.awk")
[ "$found" = '    FAIL: tests/a/unit
    [----] tests/a.c:7: failed: b == 1
    [FAIL] a::bad: signal 0, status 1
    [----] a.c:9: Assertion Failed
    [----]   row 2
    [FAIL] a::worse' ] || { printf 'FAIL: the summary is:\n%s\n' "$found"; failed=1; }
exit "$failed"
