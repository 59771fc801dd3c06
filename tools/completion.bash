# completion.bash - bash completion of commands, options and arguments of `cartwheel`.
#
# `make install` puts it where bash-completion finds it. To try it: `. completion.bash`

_cartwheel () {
    local line=${COMP_LINE:0:COMP_POINT} typed word before command='' words='' i
    local options='--node --timeout --r --w --strict --certificate --server-key --json --help --version'
    COMPREPLY=()
    read -ra typed <<<"$line" # COMP_WORDS would split endpoints at their colons
    [[ $line != *[[:space:]] ]] || typed+=('')
    word=${typed[-1]} before=${typed[-2]}

    # The first word that is neither an option nor its value.
    for ((i = 1; i < ${#typed[@]} - 1; i++)); do
        case ${typed[i]} in
        --strict | --json | --help | --version | --zipfian | --merge | --revive | --raw | --ascii | --lose-data | --operate | --check | --wait | --yes | --clean | --all | --short | --fields | --json-lines | --skip-bad | --*=*) ;;
        --*) ((i++)) ;;
        *) command=${typed[i]}; break ;;
        esac
    done

    [[ $before != --csv || $command == bench ]] || before=--json-lines # it has no value there
    case $before in
    --csv | --svg | --certificate | --server-key | --token) mapfile -t COMPREPLY < <(compgen -f -- "$word"); return ;;
    --strict | --json | --help | --version | --zipfian | --merge | --revive | --raw | --ascii | --lose-data | --operate | --check | --wait | --yes | --clean | --all | --short | --fields | --json-lines | --skip-bad) ;;
    --*) return ;; # a value that only the user knows
    esac

    case $command in
    '') words='get put add delete keys inspect status ring plan join leave remove pause resume rate monitor top web http timeline bench export import backup compact keygen simulate tour ping shell' ;;
    get) options+=' --raw --ascii --field --fields' ;;
    put | set) options+=' --ttl --field' ;;
    keys) options+=' --prefix --ascii' ;;
    add) options+=' --field' ;;
    delete) options+=' --prefix --yes --field' ;;
    join) options+=' --merge' ;;
    remove) options+=' --lose-data' ;;
    status) options+=' --check --wait' ;;
    plan) options+=' --zone --weight'; [ "$before" != plan ] || words='join leave lose' ;;
    pause | resume) words='transfers hints anti_entropy all' ;;
    monitor) options+=' --monitor --all --short'; words='stats member peer transfer handoff repair store log' ;;
    web) options+=' --monitor --listen --token --operate' ;;
    http) options+=' --listen --token' ;;
    timeline) options+=' --since'; words='member peer transfer handoff repair store log stats' ;;
    bench) options+=' --clients --depth --seconds --size --reads --keys --rate --clean --zipfian --csv --svg' ;;
    simulate) options+=' --seed --minutes --lose --cut'; [[ $word == -* ]] || { mapfile -t COMPREPLY < <(compgen -d -- "$word"); return; } ;;
    import) options+=' --prefix --revive --merge --json-lines --csv --skip-bad --encoding'; [[ $word == -* ]] || { mapfile -t COMPREPLY < <(compgen -f -- "$word"); return; } ;;
    export) options+=' --json-lines --csv' ;&
    backup) [[ $word == -* ]] || { mapfile -t COMPREPLY < <(compgen -f -- "$word"); return; } ;;
    esac
    [[ $word != -* ]] || words=$options
    mapfile -t COMPREPLY < <(compgen -W "$words" -- "$word")
}

complete -o filenames -F _cartwheel cartwheel
