#!/usr/bin/env bash
#  exemptions.sh - each exemption in simulator/checkers/README.md has a name, and links to a section of the
#  users' manual that has the words of the link, and each known failure of the simulator is
#  explained there.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
failed=0
rows=0

#  section TITLE: the rows of the table under that title, without its head and its subtitles.
section () {
    sed -n "/^## $1\$/,/^## /p" "$root/simulator/checkers/README.md" | grep '^| [^*]' | tail -n +3
}

#  promises PAGE ANCHOR: the text under that heading on one line, without emphasis and the targets of links.
promises () {
    awk -v anchor="$2" '/^#+ / { name = tolower ($0); sub (/^#+ /, "", name); gsub (/[^a-z0-9 -]/, "", name)
                                 gsub (/ /, "-", name); inside = name == anchor }
                        inside' "$root/docs/$1" | tr -s ' \n' ' ' | sed -E 's/\*\*//g; s/\[([^]]*)\]\([^)]*\)/\1/g'
}

link='\| \[([^]]+)\]\(\.\./\.\./docs/([^#)]+)#([^)]+)\) \|$'
while read -r row; do
    if [[ ! $row =~ $link || $(promises "${BASH_REMATCH[2]}" "${BASH_REMATCH[3]}") != *"${BASH_REMATCH[1]}"* ]]; then
        echo "FAILED: the manual does not tell users of this exemption: $row"
        failed=1
    fi
    if [[ $row != '| `'*'` | '*' | '*' | '*' | '* ]]; then
        echo "FAILED: this exemption has no name, so no search counts it: $row"
        failed=1
    fi
    rows=$((rows + 1))
done < <(section Exemptions)
if [ "$rows" -eq 0 ]; then
    echo "FAILED: simulator/checkers/README.md has no table of exemptions"
    failed=1
fi

if ! diff <(awk '$1 == "sim" { print $2, $3 }' "$root/tests/known-failures" | sort) \
    <(section 'Known faults' | cut -d '`' -f 2 | sort); then
    echo "FAILED: tests/known-failures (<) and the known faults of simulator/checkers/README.md (>) differ"
    failed=1
fi
echo "$rows exemptions"
exit "$failed"
