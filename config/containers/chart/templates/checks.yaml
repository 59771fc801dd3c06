{{- /* Refuses values that the schema cannot judge. */}}
{{- $name := include "cartwheel.name" . }}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) }}
{{- fail (printf "%s cannot name a StatefulSet and its Service. It must begin with a letter, and have no dot and at most 52 characters: choose another name for the release." $name) }}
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
