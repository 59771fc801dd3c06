#!/usr/bin/env bash
#  exemptions.sh - each exemption in docs/internals/simulation.md quotes a sentence of docs/develop/consistency.md,
#  and each known failure of the simulator is explained there.
set -euo pipefail

root=$(cd "$(dirname "$0")/../.." && pwd)
failed=0
quotes=0

#  section TITLE: the rows of the table under that title, without its head and its subtitles.
section () {
    sed -n "/^## $1\$/,/^## /p" "$root/docs/internals/simulation.md" | grep '^| [^*]' | tail -n +3
}

# One line, without emphasis and the targets of links.
promises=$(tr -s ' \n' ' ' <"$root/docs/develop/consistency.md" | sed -E 's/\*\*//g; s/\[([^]]*)\]\([^)]*\)/\1/g')
while read -r row; do
    quote=$(sed -n 's/.* | "\(..*\)" |$/\1/p' <<<"$row")
    if [ -z "$quote" ] || [[ $promises != *"$quote"* ]]; then
        echo "FAILED: docs/develop/consistency.md does not tell users of this exemption: $row"
        failed=1
    fi
    quotes=$((quotes + 1))
done < <(section Exemptions)
if [ "$quotes" -eq 0 ]; then
    echo "FAILED: docs/internals/simulation.md has no table of exemptions"
    failed=1
fi

if ! diff <(awk '$1 == "sim" { print $2 }' "$root/tests/known-failures" | sort) \
    <(section 'Known faults' | cut -d '`' -f 2 | sort); then
    echo "FAILED: tests/known-failures (<) and the known faults of docs/internals/simulation.md (>) differ"
    failed=1
fi
echo "$quotes exemptions"
exit "$failed"
