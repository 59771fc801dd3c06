#!/bin/bash
#  guard.sh NAME NODES UPGRADE_WHILE_DOWN - fails unless the cluster's members allow the upgrade.
#
#  Kubernetes needs most of a minute to notice a dead host. Nor can it tell a node that has left from
#  one that is down. So this asks the cluster.
set -u
status=$(cartwheel status --timeout 20000)
echo "$status"
awk -v name="$1" -v nodes="$2" -v while_down="$3" '
    function refuse(why) { print "refused: " why; refused = 1 }
    $1 == "NODE" { in_table = 1; next }
    NF == 0 { in_table = 0 }
    !in_table || $2 == "left" || $2 == "removed" { next }
    { members++ }
    $1 ~ "^" name "-[0-9]+$" && substr($1, length(name) + 2) + 0 >= nodes + 0 {
        refuse($1 " has not left the cluster. Run `kubectl exec " $1 " -- cartwheel leave`, or `cartwheel remove " $1 "` if it is gone for good.")
        next
    }
    $3 != "yes" && while_down != "true" {
        refuse($1 " is down, and a rollout would stop a second node. Bring it back, or add --set upgradeWhileDown=true.")
    }
    END {
        if (!members) refuse("no node lists the members. Start the nodes, or keep their number and add --set upgradeWhileDown=true.")
        exit refused
    }' <<<"$status"
