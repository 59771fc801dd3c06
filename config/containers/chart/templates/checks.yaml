{{- /* Refuses values that the schema cannot judge. */}}
{{- $name := include "cartwheel.name" . }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) }}
{{- fail (printf "%s cannot name a StatefulSet and its Service. It must begin with a letter, and have no dot and at most 52 characters: choose another name for the release, or set fullnameOverride." $name) }}
{{- end }}
{{- /* The nodes' Service is the witness, because the StatefulSet is deleted when volumes grow. */}}
{{- if and .Release.IsUpgrade (not (lookup "v1" "Service" .Release.Namespace $name)) }}
{{- range (lookup "v1" "Service" .Release.Namespace "").items }}
{{- $isOfNodes := and (eq (dig "spec" "clusterIP" "" .) "None") (contains `"name":"client","port":7101,` (toJson .spec.ports)) }}
{{- $isOurs := eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" .) $.Release.Name }}
{{- if and $isOfNodes $isOurs (not (has .metadata.name $.Release.cartwheelNames)) }}
{{- fail (printf "This upgrade would rename the StatefulSet %s to %s, which would found an empty cluster. Keep nameOverride and fullnameOverride as they were, or set fullnameOverride=%[1]s." .metadata.name $name) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $key, $labels := pick .Values "commonLabels" "podLabels" }}
{{- if hasKey ($labels | default dict) "app" }}
{{- fail (printf "%s: the chart sets the label `app` itself, and selects pods by it. Remove it." $key) }}
{{- end }}
{{- end }}
{{- range keys .Values.settings }}
{{- if regexMatch "^(listen/|advertise/|node/(name|data|machine|zone|shards)$)" . }}
{{- fail (printf "settings: the chart sets %s itself. Remove it; see the values shards, zones and shareHosts." .) }}
{{- end }}
{{- end }}
{{- if and .Values.allowOpen (not .Values.existingSecret) }}
{{- fail "allowOpen requires existingSecret, because the chart would make a secret. That Secret need not exist yet." }}
{{- end }}
{{- if and .Values.zones (gt (int .Values.nodes) 3) (semverCompare "<1.35-0" .Capabilities.KubeVersion.Version) }}
{{- fail "zones: before Kubernetes 1.35, a pod cannot read its zone. With more than three nodes, a zone would then hold two replicas of a key. Keep three nodes and raise shards, or upgrade Kubernetes." }}
{{- end }}
