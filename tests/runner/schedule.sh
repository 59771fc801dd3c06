# shellcheck shell=bash
#  schedule.sh - runs stages side by side, the longest first. tests/run reads this file.
#
#  Tests with real nodes wait for most of their time, so several run at once. Stages that only
#  compute use the processor time that is left. Each stage is in a queue, which has a priority (for
#  `nice`) and runs a limited number of stages at once:
#      heavy      loads the processors or the disk; stages of `prompt` start after the last of them
#      prompt     has real nodes, which must answer in time
#      patient    waits for nodes, threads or the disk, and asserts no short times
#      compute    only computes
#  The file `times` has the seconds and the CPU seconds of each stage in an earlier run.
: "${source:?}" "${work:?}"

declare -A priorities=([heavy]=0 [prompt]=0 [patient]=10 [compute]=19)
declare -A room=([heavy]=1 [prompt]=5 [patient]=4 [compute]="$(nproc)")
UNRECORDED_SECONDS=60

names=()
heavy_left=0 # wanted stages of that queue that have not ended
declare -A queues=() needs=() commands=()
declare -A states=() # `waits`, `runs` or `ended`; none for a stage that is not wanted
declare -A pids=()   # of the stages that run
declare -A broken=() # for a stage that has failed, its name; for one that needs it, that name too
mkfifo "$work/ends"  # each stage writes one line to it when it ends
exec {ends}<>"$work/ends"

# stage QUEUE NAME NEEDS COMMAND...: adds a stage, unless there is one of that name. It starts after
# the stages NEEDS have ended, which were added before it. Commas part their names. If one has
# failed, this stage fails without a run.
stage () {
    [ -z "${queues[$2]:-}" ] || return 0
    names+=("$2")
    queues[$2]=$1
    needs[$2]=$3
    commands[$2]=$(printf '%q ' "${@:4}")
}

s_want () { # NAME: that stage is to run, and all that it needs
    local need list
    [ -z "${states[$1]:-}" ] || return 0
    states[$1]=waits
    [ "${queues[$1]}" != heavy ] || heavy_left=$((heavy_left + 1))
    IFS=, read -r -a list <<<"${needs[$1]}"
    for need in "${list[@]}"; do
        s_want "$need"
    done
}

# want WORD: wants the stages whose name begins or ends with that word. Fails if there is none.
want () {
    local name found=
    for name in "${names[@]}"; do
        [ "$1" = "${name%% *}" ] || [[ " $name" == *[\ /]"$1" ]] || continue
        s_want "$name"
        found=yes
    done
    [ -n "$found" ]
}

want_each () { # NAME...
    local name
    for name in "$@"; do
        s_want "$name"
    done
}

# want_below FOLDER KIND...: wants the stages `KIND PATH` of that folder. Fails if there is none.
want_below () {
    local name kind found=
    for name in "${names[@]}"; do
        for kind in "${@:2}"; do
            [[ $name/ == "$kind $1/"* ]] || continue
            s_want "$name"
            found=yes
        done
    done
    [ -n "$found" ]
}

want_all_but () { # NAME...: leaves out the stages with such a name, or such a first word
    local name
    local -A left=()
    for name in "$@"; do
        left[$name]=yes
    done
    for name in "${names[@]}"; do
        [ -n "${left[$name]:-}${left[${name%% *}]:-}" ] || s_want "$name"
    done
}

is_wanted () { [ -n "${states[$1]:-}" ]; } # NAME

list_stages () { # prints those that are wanted
    local name
    for name in "${names[@]}"; do
        ! is_wanted "$name" || echo "$name"
    done
}

# Prints the names in the order of their start. A stage's length includes the longest chain of
# stages that wait for it. Heavy stages come first, as nothing could run beside them at the end.
s_in_order () {
    local name need list seconds cpu length i
    local -A recorded=() after=()
    while read -r seconds cpu name; do
        recorded[$name]=$seconds
        # Such a stage gets only the time that others leave, so its seconds say little.
        [ "${queues[$name]:-}" != compute ] || recorded[$name]=$cpu
    done <"$source/tests/runner/times"
    for ((i = ${#names[@]} - 1; i >= 0; i--)); do
        name=${names[i]}
        length=$((${recorded[$name]:-$UNRECORDED_SECONDS} + ${after[$name]:-0}))
        [ "${queues[$name]}" != heavy ] || length=$((length + 3600))
        IFS=, read -r -a list <<<"${needs[$name]}"
        for need in "${list[@]}"; do
            [ "${after[$need]:-0}" -ge "$length" ] || after[$need]=$length
        done
        echo "$length $name"
    done | sort -rn | cut -d ' ' -f 2-
}

s_measure () { # NAME: runs the stage, in a shell that has no other children
    local status fields began=$SECONDS
    set +e # `|| status=$?` would turn -e off inside as well
    renice --priority $(($(nice) + ${priorities[${queues[$1]}]})) --pid "$BASHPID" >/dev/null
    [ -z "${broken[$1]:-}" ] || commands[$1]="echo 'not run: the stage ${broken[$1]} has failed'; false"
    (set -e; eval "${commands[$1]}") </dev/null >"$(log_of "$1")" 2>&1 {ends}>&-
    status=$?
    read -r -a fields <"/proc/$BASHPID/stat" # 15 and 16: CPU time of the children that have ended
    echo "$status $((SECONDS - began)) $(((fields[15] + fields[16]) / $(getconf CLK_TCK))) $1" \
        >&"$ends"
}

s_can_start () { # NAME
    local need list queue=${queues[$1]}
    [ "${states[$1]:-}" = waits ] && [ "${room[$queue]}" -gt 0 ] || return 1
    [ "$queue" != prompt ] || [ "$heavy_left" -eq 0 ] || return 1
    IFS=, read -r -a list <<<"${needs[$1]}"
    for need in "${list[@]}"; do
        [ "${states[$need]}" = ended ] || return 1
        [ -z "${broken[$need]:-}" ] || broken[$1]=${broken[$need]}
    done
}

s_start () { # NAME...: starts those that can start
    local name queue
    for name in "$@"; do
        s_can_start "$name" || continue
        queue=${queues[$name]}
        states[$name]=runs
        report_start "$name" "$queue"
        room[$queue]=$((${room[$queue]} - 1))
        set -m # a process group of its own, so that end_stages can end all of it
        s_measure "$name" &
        pids[$name]=$!
        set +m
    done
}

# The priorities are meant to order the stages. Beside other busy programs, a low one would starve
# its stage. So they are given up if such a stage would get less than a quarter of a core.
s_adapt_priorities () {
    local TIMEFORMAT=%P percent
    percent=$({ time timeout 0.5 nice -n "${priorities[patient]}" sh -c 'while :; do :; done'; } 2>&1) || true
    [[ $percent =~ ^[0-9]+ && ${BASH_REMATCH[0]} -lt 25 ]] || return 0
    echo 'This machine is busy with other programs, so all stages get the same priority.'
    priorities[patient]=0 priorities[compute]=0
}

run_stages () { # runs the stages that are wanted, and reports each when it ends
    local status seconds cpu name queue order
    mapfile -t order < <(s_in_order)
    s_adapt_priorities
    report_begin "${#states[@]}"
    s_start "${order[@]}"
    while [ "${#pids[@]}" -gt 0 ]; do
        read -r -u "$ends" status seconds cpu name
        unset 'pids[$name]'
        states[$name]=ended
        [ "$status" -eq 0 ] || broken[$name]=${broken[$name]:-$name}
        queue=${queues[$name]}
        room[$queue]=$((${room[$queue]} + 1))
        [ "$queue" != heavy ] || heavy_left=$((heavy_left - 1))
        s_start "${order[@]}"
        report_stage "$name" "$status" "$seconds" "$cpu"
    done
}

s_below () { # PROCESS: prints all its descendants
    local child children=()
    read -r -a children 2>/dev/null <"/proc/$1/task/$1/children" || true
    for child in "${children[@]}"; do
        echo "$child"
        s_below "$child"
    done
}

end_stages () { # ends those that run
    local pid below
    for pid in "${pids[@]}"; do
        mapfile -t below < <(s_below "$pid") # `timeout` has a group of its own
        kill -- "${below[@]}" "-$pid" 2>/dev/null || true
    done
}
