{{- /*
Refuses an upgrade that would stop a second node, or drop a member. What the pods' states show is refused
here, before Helm records a revision. A hook then asks the cluster. A rollback runs neither.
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
{{- fail (printf "Not ready: %s. A rollout would stop a second node, and commands would fail. Wait until all pods are ready, or run `helm rollback`, or add --set upgradeWhileDown=true." (join ", " $down)) }}
{{- end }}

{{- if and .Release.IsUpgrade (or $claims (not .Values.upgradeWhileDown)) }}
{{ include "cartwheel.hook" (dict "root" . "hook" "pre-upgrade" "script" "guard" "arguments" (list $name $nodes (toString .Values.upgradeWhileDown)) "passwords" list) }}
{{- end }}
