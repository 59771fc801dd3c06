#!/bin/bash
#  test.sh [GATEWAY [TLS_NAME]] - writes, reads and deletes a key: at the nodes, and through a Redis gateway.
#
#  With TLS_NAME it uses TLS. If $TLS_CA has a certificate, the gateway's must be signed by it, for that name.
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
talk () { # GATEWAY [TLS_NAME]
    if [ $# -eq 1 ]; then
        exec 3<>"/dev/tcp/$1/6379"
        cat >&3
        cat <&3
    elif [ "${TLS_CA:-}" ]; then
        openssl s_client -quiet -connect "$1:6379" -CAfile <(echo "$TLS_CA") -partial_chain -verify_hostname "$2" -verify_return_error
    else
        openssl s_client -quiet -connect "$1:6379"
    fi
}
# The replies decide, because openssl also fails if a connection ends without TLS's last message.
replies=$(printf '%s\r\n' '*2' "\$4" AUTH "\$${#password}" "$password" "SET $key bread EX 600" "GET $key" "DEL $key" QUIT |
    talk "$@" | tr -d '\r' | paste -sd ' ') || true
echo "$1 replies: $replies"
[ "$replies" = "+OK +OK \$5 bread :1 +OK" ]
