{{- /*
Refuses an upgrade or a rollback that would stop a second node, or drop a member, and an upgrade that would reach no node.
What Kubernetes shows is refused here, before Helm records a revision. Hooks then check the settings, and ask the cluster.
A rollback renders nothing: it runs the hook that was rendered with the revision to which it returns.
*/}}
{{- $name := include "cartwheel.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $nodes := int .Values.nodes }}
{{- $present := lookup "apps/v1" "StatefulSet" $namespace $name | dig "spec" "replicas" 0 | int }}

{{- if and (not $present) (lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-%d" $name $nodes)) }}
{{- fail (printf "The claim data-%s-%d shows that this cluster had more than %d nodes. Set `nodes` to their number, or delete the claims of nodes that have left." $name $nodes $nodes) }}
{{- end }}

{{- $down := list }}
{{- $steps := list }}
{{- $claims := list }}
{{- range $number := until $present }}
{{- $podName := printf "%s-%d" $name $number }}
{{- $pod := lookup "v1" "Pod" $namespace $podName }}
{{- $ready := false }}
{{- range dig "status" "conditions" list $pod }}
{{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}{{ $ready = true }}{{ end }}
{{- end }}
{{- if ge $number $nodes }}
{{- $claims = append $claims (print "data-" $podName) }}
{{- if $ready }}
{{- $steps = prepend $steps (printf "  kubectl -n %s exec %s -- cartwheel leave\n  kubectl -n %[1]s wait pod/%[2]s --for=condition=Ready=false --timeout=5m" $namespace $podName) }}
{{- end }}
{{- else if not $ready }}
{{- $down = append $down $podName }}
{{- end }}
{{- end }}

{{- if $steps }}
{{- fail (printf "Nodes must leave the cluster before their pods go. Run:\n%s\nThen repeat this upgrade. Only when it has succeeded, run:\n  kubectl -n %s delete pvc %s" (join "\n" $steps) $namespace (join " " $claims)) }}
{{- end }}
{{- if and $down (not .Values.upgradeWhileDown) }}
{{- $cure := "If a rollout is stuck, follow \"A stuck rollout\" in the guide kubernetes.md." }}
{{- if eq (first $down) (printf "%s-%d" $name (sub $present 1)) }}
{{- $cure = printf "If an upgrade has broken this last pod, run `helm -n %s rollback %s REVISION`, with the last revision that worked." $namespace .Release.Name }}
{{- end }}
{{- fail (printf "Not ready: %s. A rollout would stop a second node, and commands would fail. Wait until all pods are ready. %s To accept that failure, add --set upgradeWhileDown=true." (join ", " $down) $cure) }}
{{- end }}
{{- if and (ge (include "cartwheel.partition" . | int) (min $nodes ($present | default $nodes))) (not .Values.upgradeWhileDown) }}
{{- fail (printf "The rollout is held by its `partition`, so this upgrade would reach no node. If an upgrade has failed, first roll it back: see \"A stuck rollout\" in the guide kubernetes.md. To end the hold, run:\n  %s\n  kubectl -n %s rollout status statefulset/%s\nThen repeat this upgrade. To keep the hold, add --set upgradeWhileDown=true." (include "cartwheel.endHold" .) $namespace $name) }}
{{- end }}

{{- if .Release.IsUpgrade }}
{{- /* The check has no secret, so it takes the loopback address. Nor has it the files that some settings name. */}}
{{- $check := list "env" "CARTWHEELD_NODE_DATA=/tmp/cartwheel-check" (printf "CARTWHEELD_CLUSTER_SEEDS=tcp://%s-0.%[1]s.%s.svc:7103" $name $namespace) }}
{{- range $variable, $word := include "cartwheel.settings" . | fromJson }}
{{- if not (regexMatch "^CARTWHEELD_SECURITY_(SECRET|CURVE)$" $variable) }}
{{- $check = append $check (print $variable "=" (fromYaml (print "text: " $word)).text | replace "$(POD_NAMESPACE)" $namespace) }}
{{- end }}
{{- end }}
{{- $check = concat $check (list "cartwheeld" "--check" "--listen" "127.0.0.1") (without (.Values.options | default list) "--secure") }}
---
{{ include "cartwheel.hook" (dict "root" . "part" "check" "hook" "pre-upgrade" "command" $check) }}
{{- end }}

{{- if and .Release.IsUpgrade (or $claims (not .Values.upgradeWhileDown)) }}
---
{{ include "cartwheel.hook" (dict "root" . "hook" "pre-upgrade" "script" "guard" "arguments" (list $name $nodes (toString .Values.upgradeWhileDown))) }}
{{- end }}

{{- /* A rollback also brings back the chart's own Secret. */}}
{{- $env := list }}
{{- if not .Values.existingSecret }}
{{- $env = list (dict "name" "SECRET_SHA256" "value" ((include "cartwheel.secretData" . | fromJson).CARTWHEEL_SECRET | b64dec | sha256sum)) }}
{{- end }}
---
{{ include "cartwheel.hook" (dict "root" . "part" "rollback" "hook" "pre-rollback" "script" "guard" "env" $env
    "arguments" (list $name $nodes "rollback" $namespace .Release.Name .Release.Revision)) }}
