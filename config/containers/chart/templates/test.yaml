{{- /* The pod of `helm test`. With TLS it expects the name that REDIS_URL has. */}}
{{- $arguments := list }}
{{- $env := list }}
{{- if .Values.redis.enabled }}
{{- $arguments = list (printf "%s-redis" (include "cartwheel.name" .)) }}
{{- with include "cartwheel.tls" . }}
{{- $arguments = append $arguments (printf "%s.%s.svc" (first $arguments) $.Release.Namespace) }}
{{- $env = list (dict "name" "TLS_CA" "valueFrom" (dict "secretKeyRef" (dict "name" . "key" "ca.crt" "optional" true))) }}
{{- end }}
{{- end -}}
{{ include "cartwheel.hook" (dict "root" . "hook" "test" "script" "test" "arguments" $arguments "passwords" (list "CARTWHEEL_REDIS_PASSWORD") "env" $env) }}
