#  count.awk - counts the tests in the log of one stage.
#
#      awk -v status=STATUS -v excuses=PATTERN -f count.awk LOG
#
#  The first line of the output is `PASSED FAILED SKIPPED KNOWN`. A line follows for each skipped
#  test and each known failure. A skip whose reason does not match `excuses` counts as failed. A
#  stage that counts nothing itself is one test, which its exit STATUS decides.

function after(word,    i) {
    for (i = 1; i < NF; i++)
        if ($i == word)
            return $(i + 1)
}

function skip(text) {
    if (excuses != "" && text ~ excuses) {
        skipped++
        notes = notes "SKIP: " text "\n"
    } else {
        failed++
        notes = notes "FAIL: skipped, but this machine can run it: " text "\n"
    }
}

{ gsub(/\033\[[0-9;]*m/, "") }

# Criterion. `Failing` includes the tests that crash.
/Synthesis: Tested: / { passed += after("Passing:"); failed += after("Failing:") }
/^\[SKIP\] / { skip(substr($0, 8)) }

# tests/cluster/lib/outcomes.py and the torture. Their skipped tests have lines of their own.
/^([a-z0-9_\/]+: )?[0-9]+ passed, [0-9]+ failed(, [0-9]+ skipped)?$/ {
    sub(/^.*: /, "")
    passed += $1
    failed += $3
}

# unittest with --verbose, and node:test, for the tests that need no node.
/ \.\.\. ok$/ { passed++ }
/ \.\.\. skipped / || /^ *ok [0-9]+ - .* # (SKIP|TODO)/ { skip($0) }
/^# pass [0-9]+$/ { passed += $3 }
/^# fail [0-9]+$/ { failed += $3 }

# The shell tests of automake, and the broken builds.
/^PASS: [^ ]*\.sh$/ || /^caught / { passed++ }
/^FAIL: [^ ]*\.sh$/ || /^FAILED [a-z-]+: / { failed++ }

# Any test may print these.
/^SKIP: / { skip(substr($0, 7)) }
/^KNOWN: / {
    sub(/[,:]$/, "", $2)
    if (!seen[$2]++) {
        known++
        notes = notes "KNOWN: " $2 "\n"
    }
}

END {
    if (status != 0 && failed == 0)
        failed = 1
    if (passed + failed + skipped + known == 0)
        passed = 1
    printf "%d %d %d %d\n%s", passed, failed, skipped, known, notes
}
