#!/bin/bash
#  guard.sh - fails unless the cluster's members allow an upgrade, or a rollback, to NODES nodes.
#
#      guard.sh NAME NODES UPGRADE_WHILE_DOWN
#      guard.sh NAME NODES rollback NAMESPACE RELEASE REVISION
#
#  Kubernetes needs most of a minute to notice a dead host. Nor can it tell a node that has left from
#  one that is down. So this asks the cluster.
set -u
name=$1 nodes=$2 mode=$3
refused=0 members=0 last=-1 down=() surplus=()
refuse () { echo "refused: $*"; refused=1; }

status=$(cartwheel status --timeout 20000)
echo "$status"
while read -r node reachable endpoint; do
    members=$((members + 1)) number=-1
    [[ ! $node =~ ^$name-([0-9]+)$ ]] || number=${BASH_REMATCH[1]}
    if [ "$number" -ge "$nodes" ]; then
        surplus=("$node" "${surplus[@]}")
        continue
    fi
    [ "$number" -le "$last" ] || last=$number
    # Before an upgrade, the chart has seen which pods are ready. A rollback renders no template.
    # For some seconds after another node's stop or start, the members disagree, and none is ready.
    if [ "$reachable" != yes ] || { [[ $mode == rollback && $endpoint ]] && ! cartwheel status --ready --wait --node "$endpoint" --timeout 20000 >/dev/null; }; then
        down+=("$node")
    fi
done < <(awk '$1 == "NODE" { in_table = 1; next }
              NF == 0 { in_table = 0 }
              in_table && $2 != "left" && $2 != "removed" { print $1, $3, match($0, /tcp:[^ ]+/) ? substr($0, RSTART, RLENGTH) : "" }' <<<"$status")

if [ "$mode" != rollback ]; then
    for node in "${surplus[@]}"; do
        refuse "$node has not left the cluster. Run \`kubectl exec $node -- cartwheel leave\`, or \`cartwheel remove $node\` if it is gone for good."
    done
    [ "$mode" = true ] || for node in "${down[@]}"; do
        refuse "$node is down, and a rollout would stop a second node. Bring it back, or add --set upgradeWhileDown=true."
    done
    [ $members -gt 0 ] || refuse 'no node lists the members. Start the nodes, or keep their number and add --set upgradeWhileDown=true.'
    exit $refused
fi

kubectl="kubectl -n $4" rollback="helm -n $4 rollback $5 $6" no_steps=''
# A rollout begins with the last pod, and goes on only when that is ready.
[ "${down[*]}" != "$name-$last" ] || down=()
for node in "${surplus[@]}"; do refuse "$node has not left the cluster, and revision $6 has only $nodes nodes."; done
for node in "${down[@]}"; do refuse "$node is down or not ready, and the rollback would stop a second node."; done
if [[ ${SECRET_SHA256:-} && $(printf %s "${CARTWHEEL_SECRET:-}" | sha256sum) != "$SECRET_SHA256"* ]]; then
    refuse "revision $6 would bring back another secret of the cluster."
    no_steps="Then give \`helm upgrade\` the values of that revision, with the present existingSecret."
elif [ $members -eq 0 ]; then
    refuse 'no node lists the members.'
    no_steps="Then start the nodes, or run \`helm upgrade\` with their present number and --set upgradeWhileDown=true."
fi
[ $refused = 1 ] || exit 0

partition () { echo "  $kubectl patch statefulset/$name -p '{\"spec\": {\"updateStrategy\": {\"rollingUpdate\": {\"partition\": $1}}}}'"; }
clear="$kubectl delete secret --selector owner=helm,name=$5,status=pending-rollback"
echo "This refusal leaves a pending revision. It blocks each upgrade, and a repeated rollback would keep a part of the present values."
echo 'So first delete it:'
echo "  $clear"
if [ "$no_steps" ]; then
    echo "$no_steps"
else
    if [ ${#down[@]} -gt 0 ]; then
        echo 'If a rollout is stuck, hold it, and start the stuck pod as it was before. Otherwise bring the node back.'
        partition 1000
        echo "  $kubectl delete pod ${down[*]}"
        for state in create condition=Ready; do echo "  $kubectl wait ${down[*]/#/pod/} --for=$state --timeout=10m"; done
    fi
    if [ ${#surplus[@]} -gt 0 ]; then
        echo "To keep the new nodes, run \`helm upgrade\` with \`nodes\` set to their number. Otherwise let them leave:"
        for node in "${surplus[@]}"; do echo "  $kubectl exec $node -- cartwheel leave"; done
        echo "  $kubectl wait ${surplus[*]/#/pod/} --for=condition=Ready=false --timeout=10m"
    fi
    echo "Then roll back to revision $6:"
    echo "  $rollback"
    [ ${#down[@]} -eq 0 ] || partition 0
    echo "  $kubectl rollout status statefulset/$name"
    echo "After that, correct your values, and run \`helm upgrade\`."
fi
echo "To accept an outage instead, run \`$clear\`, and then \`$rollback --no-hooks\`."
exit 1
