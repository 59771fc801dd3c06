#!/usr/bin/env bash
#  test_short.sh - `tests/run` stays short, by the recorded times, and reaches every folder.
#
#  The stages before the tests are left out, as tools/setup does nearly all of their work.
set -euo pipefail
cd "$(dirname "$0")/../.."
CPU_SECONDS_MAX=600 # of all stages; two cores take five to six minutes for that
STAGE_SECONDS_MAX=240

stages=$(bash tests/run --list)
grep -vxE 'packages|autoreconf|gcc' <<<"$stages" |
    awk -v cpu_max="$CPU_SECONDS_MAX" -v stage_max="$STAGE_SECONDS_MAX" '
    function fail (why) { print "FAIL: " why; failed = 1 }
    NR == FNR { name = $0; sub (/^ *[0-9]+ +[0-9]+ /, "", name); seconds[name] = $1; cpu[name] = $2; next }
    /^short / && !($0 in cpu) { fail("tests/runner/times lacks the stage " $0) }
    /^short / && seconds[$0] > stage_max { fail($0 " takes " seconds[$0] " s") }
    { sum += cpu[$0] }
    END {
        if (sum > cpu_max)
            fail("the short run takes " sum " s of CPU time: take the mark short off some tests")
        exit failed
    }' tests/runner/times -

for folder in $(bash tests/list nodes | sed 's|^tests/||; s|/[^/]*$||' | sort -u); do
    grep -qE '^# (tier: short$|short: )' "tests/$folder"/test_*.py ||
        { echo "FAIL: no test of $folder has the mark \`tier: short\` or \`short: CASE\`"; exit 1; }
done
