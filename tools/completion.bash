# completion.bash - bash completion of commands, options and arguments of `cartwheel`.
#
# `make install` puts it where bash-completion finds it. To try it: `. completion.bash`
# The candidates come from the program (help_complete in cli/help.h).

_cartwheel () {
    local line=${COMP_LINE:0:COMP_POINT} typed program words
    COMPREPLY=()
    read -ra typed <<<"$line" # COMP_WORDS would split endpoints at their colons
    [[ $line != *[[:space:]] ]] || typed+=('')
    program=$(type -P "${typed[0]/#\~\//$HOME/}") || program=${BASH_SOURCE[0]%completion.bash}../build/cartwheel
    words=$("$program" --complete "${typed[@]:1}" 2>/dev/null </dev/null)
    case $words in
    :files) mapfile -t COMPREPLY < <(compgen -f -- "${typed[-1]}") ;;
    :folders) mapfile -t COMPREPLY < <(compgen -d -- "${typed[-1]}") ;;
    *) mapfile -t COMPREPLY < <(compgen -W "$words" -- "${typed[-1]}") ;;
    esac
}

complete -o filenames -F _cartwheel cartwheel
