# shellcheck shell=bash
#  ordinary_user.sh - lets root run a command as the user `nobody`. .ci/run reads this file.
#
#  That user may be unable to enter the clone, and must not come to own it. So the work happens in a
#  copy below /var/tmp or /tmp, without build/. The copy is removed at the end, unless KEEP is set.
#  For any user but root, these functions only run the command.

ORDINARY_ID=65534
ORDINARY_FILES=1024 # the soft limit of open files after a login; root's is often higher
ordinary_folder='' # has the copy and the user's home; empty if there is no copy
ordinary_clone=$PWD

s_as_user () {
    setpriv --reuid="$ORDINARY_ID" --regid="$ORDINARY_ID" --clear-groups --inh-caps=-all "$@"
}

s_find_folder () { # one on which the user can run programs
    local parent
    for parent in /var/tmp /tmp; do
        ordinary_folder=$(mktemp -d "$parent/cartwheel-ci.XXXXXX") || continue
        chmod 755 "$ordinary_folder" && cp /bin/true "$ordinary_folder" &&
            chown "$ORDINARY_ID" "$ordinary_folder/true" &&
            s_as_user env "$ordinary_folder/true" && rm "$ordinary_folder/true" && return 0
        rm -rf "$ordinary_folder"
    done
    ordinary_folder=
    return 1
}

# Makes the copy, enters it, and installs what only root can. Where no other user can work, as in a
# container that has only root, it says so, and root stays in the clone.
ordinary_user_begin () {
    [ "$(id -u)" -eq 0 ] || return 0
    if ! s_find_folder; then
        echo 'No ordinary user can run programs in /var/tmp or /tmp, so root runs all tests.'
        return 0
    fi
    mkdir "$ordinary_folder"/{cartwheel,home}
    tar -c --anchored --exclude=./build . | tar -x --no-same-owner -C "$ordinary_folder/cartwheel" || exit 1
    cd "$ordinary_folder/cartwheel" || exit 1
    echo "The user nobody runs the first part, in $PWD."
    # Only root has the settings of apt and npm. tests/run reports what these fail to install.
    bash tools/install build short
    ! bash tools/install node 2>/dev/null || bash tests/watch /usr/bin/python3 -B tests/cluster/lib/node_packages.py
}

# ordinary_user_run COMMAND...: the copy belongs to the user meanwhile, and to root afterwards.
ordinary_user_run () {
    [ -n "$ordinary_folder" ] || { "$@"; return; }
    local status=0 path='' folder folders
    IFS=: read -r -a folders <<<"$PATH"
    for folder in "${folders[@]}"; do # A closed folder turns "not found" into "permission denied".
        ! s_as_user test -x "$folder" || path+=${path:+:}$folder
    done
    chown -hR "$ORDINARY_ID:$ORDINARY_ID" "$ordinary_folder"/{cartwheel,home} || return
    s_as_user env --unset={TMPDIR,CCACHE_DIR,npm_config_cache,XDG_{CACHE,CONFIG,DATA,STATE}_HOME} \
        HOME="$ordinary_folder/home" USER=nobody LOGNAME=nobody PATH="$path" \
        prlimit --nofile="$ORDINARY_FILES": "$@" || status=$?
    chown -hR 0:0 "$ordinary_folder/cartwheel"
    return "$status"
}

# Gives the clone the times of the stages, and removes the copy.
ordinary_user_end () {
    [ -n "$ordinary_folder" ] || return 0
    cd "$ordinary_clone" || return
    [ ! -f "$ordinary_folder/cartwheel/build/times" ] ||
        install -D -m 644 "$ordinary_folder/cartwheel/build/times" build/times
    [ -n "${KEEP:-}" ] || rm -rf --one-file-system "$ordinary_folder"
}
