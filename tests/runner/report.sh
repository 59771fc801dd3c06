# shellcheck shell=bash
#  report.sh - counts the tests of each stage that ends, and sums up. tests/run reads this file.
#
#  Skipped tests and known failures have not passed. A skip fails, unless its reason has one of the
#  `excuses`: it names a command that runs the test, or what this machine lacks.
: "${source:?}" "${work:?}"

passed=0 failed=0 skipped=0 known=0 cpu_in_all=0 stages_ended=0 stages_in_all=0
failures=()
ELSEWHERE='` does this$'
excuses=$ELSEWHERE
whole=() # stages that have skipped nothing, except what another command runs

# Adds what this machine lacks to the excuses. The tests do not decide that, since a test whose own
# probe is broken would be skipped for ever.
report_probe_machine () {
    if ! grep -qsx VERSION_CODENAME=bookworm /etc/os-release || [ "$(id -u)" -ne 0 ] ||
        [ "$(git --git-dir="$source/.git" rev-parse --is-shallow-repository 2>&1)" != false ] ||
        ! unshare --mount --net mount -t tmpfs none "$work/tmp" 2>/dev/null; then
        echo 'To run all tests takes Debian 12, a full clone, and root with the right to mount.' \
            'One of these is missing, so a skipped test is no failure.'
        excuses=.
    fi
    grep -qs ' lo$' /proc/net/if_inet6 || excuses+='|IPv6'
    { grep -qsw btrfs /proc/filesystems && [ -b "$(losetup -f 2>/dev/null)" ]; } || excuses+='|btrfs'
    [ "$(stat -f -c %T "$work")" != tmpfs ] || excuses+='|is in memory'
}

log_of () { echo "$work/logs/${1//[ \/]/-}"; }

report_begin () { stages_in_all=$1; } # STAGES

report_start () { # NAME QUEUE: says why there may be no other line for a while
    [[ $2 != @(heavy|compute) ]] || echo "---- $1 begins"
}

# report_stage NAME STATUS SECONDS CPU: if the stage has failed, also shows the end of its log.
report_stage () {
    local name=$1 status=$2 log ok bad left listed notes
    local notable='^(== |PASS|seed|sim:|caught|broken|fuzz|torture|All as|batch,|periodic,|none,)'
    log=$(log_of "$name")
    notes=$(awk -v status="$status" -v excuses="$excuses" -f "$source/tests/runner/count.awk" "$log")
    read -r ok bad left listed <<<"$notes"
    if [ "$status" -ne 0 ]; then
        printf '\n---- the end of the log of %s\n' "$name"
        tail -n 300 "$log"
        echo "---- failed with status $status"
    else
        grep -aE "$notable" "$log" | tail -n 40 || true
    fi
    sed 1d <<<"$notes" | tee "$log.notes"
    [ "$bad" -eq 0 ] || failures+=("$name")
    [ "$(grep '^SKIP' "$log.notes" | grep -cvE "$ELSEWHERE")" -gt 0 ] || whole+=("$name")
    passed=$((passed + ok)) failed=$((failed + bad)) skipped=$((skipped + left))
    known=$((known + listed)) cpu_in_all=$((cpu_in_all + $4))
    printf '%4d %4d %s\n' "$3" "$4" "$name" >>"$work/times"
    printf '==== [%d/%d] %s: %d passed, %d failed, %d skipped, %d s, %d s of CPU time, ended at %d s\n' \
        $((++stages_ended)) "$stages_in_all" "$name" "$ok" "$bad" "$left" "$3" "$4" "$SECONDS"
}

report_times () { # FILE: puts the times of this run in the place of that file's, and keeps its others
    touch "$1"
    awk '{ name = $0; sub (/^ *[0-9]+ +[0-9]+ /, "", name) } !seen[name]++' "$work/times" "$1" |
        sort -rn -o "$1"
}

report_whole_stages () { printf '%s\n' "${whole[@]}"; }

# Prints all that has not passed, and the sums. Fails if a test has failed.
report_end () {
    local name log
    printf '\n%d s on %d cores, %d s of CPU time\n' "$SECONDS" "$(nproc)" "$cpu_in_all"
    sort -u "$work"/logs/*.notes | awk '
        NR == FNR { if (/^[a-z]/) { name = $2; $1 = $2 = ""; why[name] = substr($0, 2) }; next }
        /^SKIP/
        /^KNOWN/ { print $0 ":" why[$2] }' "$source/tests/known-failures" -
    for name in "${failures[@]}"; do
        echo "failed: $name"
        log=$(log_of "$name")
        awk -v source="$source/" -f "$source/tests/runner/failures.awk" "$log.notes" "$log"
    done
    [ "$known" -eq 0 ] || echo "known failures, which are not counted below: $known"
    echo "$passed passed, $failed failed, $skipped skipped"
    [ "$failed" -eq 0 ]
}
