{{- /* The pod of `helm test`. With TLS it expects the name that REDIS_URL has. */}}
{{- $arguments := list }}
{{- $env := list }}
{{- if .Values.redis.enabled }}
{{- $arguments = list (printf "%s-redis" (include "cartwheel.name" .)) }}
{{- $url := dict "name" (printf "%s-client" (include "cartwheel.name" .)) "key" "REDIS_URL" "optional" true }}
{{- $env = list (dict "name" "REDIS_URL" "valueFrom" (dict "secretKeyRef" $url)) }}
{{- with include "cartwheel.tls" . }}
{{- $arguments = append $arguments (printf "%s.%s.svc" (first $arguments) $.Release.Namespace) }}
{{- $env = append $env (dict "name" "TLS_CA" "valueFrom" (dict "secretKeyRef" (dict "name" . "key" "ca.crt" "optional" true))) }}
{{- end }}
{{- end -}}
{{ include "cartwheel.hook" (dict "root" . "hook" "test" "script" "test" "arguments" $arguments "passwords" (list "CARTWHEEL_REDIS_PASSWORD") "env" $env) }}
