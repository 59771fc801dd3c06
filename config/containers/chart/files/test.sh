#!/bin/bash
#  test.sh [GATEWAY] - writes, reads and deletes a key: at the nodes, and through a Redis gateway.
set -euo pipefail
key=helm-test:$SRANDOM
cartwheel () { command cartwheel --timeout 60000 "$@"; } # A new cluster on one host can be slow.
cartwheel status --wait
cartwheel put "$key" milk
[ "$(cartwheel get "$key")" = milk ]
cartwheel delete "$key"
if [ $# -eq 0 ] || [ -z "${CARTWHEEL_REDIS_PASSWORD:-}" ]; then
    echo 'The nodes serve a key. There is no Redis gateway with a password to try.'
    exit
fi

password=${CARTWHEEL_REDIS_PASSWORD%%[$'\r\n']*}
exec 3<>"/dev/tcp/$1/6379"
printf '%s\r\n' '*2' "\$4" AUTH "\$${#password}" "$password" "SET $key bread EX 600" "GET $key" "DEL $key" QUIT >&3
replies=$(tr -d '\r' <&3 | paste -sd ' ')
echo "$1 replies: $replies"
[ "$replies" = "+OK +OK \$5 bread :1 +OK" ]
