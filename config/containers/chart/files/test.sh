#!/bin/bash
#  test.sh [GATEWAY [TLS_NAME]] - writes, reads and deletes a key: at the nodes, and through a Redis gateway.
#
#  It logs in as applications do, with the password of $REDIS_URL. Without a URL it takes the gateways' own.
#  With TLS_NAME it uses TLS. If $TLS_CA has a certificate, the gateway's must be signed by it, for that name.
set -euo pipefail
export LC_ALL=C # A length counts bytes.
key=helm-test:$SRANDOM
cartwheel () { command cartwheel --timeout 60000 "$@"; } # A new cluster on one host can be slow.
cartwheel status --wait
cartwheel put "$key" milk
[ "$(cartwheel get "$key")" = milk ]
cartwheel delete "$key"
if [ $# -eq 0 ] || [ -z "${REDIS_URL:-}${CARTWHEEL_REDIS_PASSWORD:-}" ]; then
    echo 'The nodes serve a key. There is no Redis gateway with a password to try.'
    exit
fi

if [ "${REDIS_URL:-}" ]; then
    password=${REDIS_URL#*://*:} password=${password%@*}
    printf -v password %b "${password//%/\\x}"
else
    password=${CARTWHEEL_REDIS_PASSWORD%%[$'\r\n']*}
fi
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
if [[ ${REDIS_URL:-} && $replies == -WRONGPASS* ]]; then
    echo "The gateways refuse the REDIS_URL that applications get. Write a CARTWHEEL_REDIS_PASSWORD into the cluster's Secret, and run \`helm upgrade\`."
    echo "If the gateways are to admit only tokens, delete the Secret ${1%-redis}-client, and run \`helm upgrade\`."
fi
[ "$replies" = "+OK +OK \$5 bread :1 +OK" ]
