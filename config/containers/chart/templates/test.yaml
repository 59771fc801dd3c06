{{- /* The pod of `helm test`. */}}
{{- $gateway := ternary (list (printf "%s-redis" (include "cartwheel.name" .))) list .Values.redis.enabled -}}
{{ include "cartwheel.hook" (dict "root" . "hook" "test" "script" "test" "arguments" $gateway "passwords" (list "CARTWHEEL_REDIS_PASSWORD")) }}
