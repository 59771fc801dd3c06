{{- /* The cluster's Secret, and that for applications. Values that exist are kept. */}}
{{- $name := include "cartwheel.name" . }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace (include "cartwheel.secret" .)).data | default dict }}
{{- if not .Values.existingSecret }}
{{- $secret := randBytes 32 | replace "+" "-" | replace "/" "_" | trimSuffix "=" | print "cws1_" }}
{{- $data = merge $data (dict "CARTWHEEL_SECRET" (b64enc $secret)) }}
{{- range list "CARTWHEEL_REDIS_PASSWORD" "CARTWHEEL_HTTP_TOKEN" "CARTWHEEL_WEB_PASSWORD" }}
{{- $data = merge $data (dict . (randAlphaNum 40 | b64enc)) }}
{{- end }}
---
# With `helm template`, set existingSecret: each rendering makes a new secret, which splits the cluster.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  annotations: {helm.sh/resource-policy: keep}
data: {{- toYaml $data | nindent 2 }}
{{- end }}

{{- $client := dict }}
{{- if and .Values.redis.enabled $data.CARTWHEEL_REDIS_PASSWORD }}
{{- $password := b64dec $data.CARTWHEEL_REDIS_PASSWORD | regexFind "^[^\r\n]*" | urlquery | replace "+" "%20" }}
{{- $_ := set $client "REDIS_URL" (printf "redis://:%s@%s-redis.%s.svc:6379" $password $name .Release.Namespace | b64enc) }}
{{- end }}
{{- if and .Values.http.enabled $data.CARTWHEEL_HTTP_TOKEN }}
{{- $_ := set $client "CARTWHEEL_HTTP_URL" (printf "http://%s-http.%s.svc:7190" $name .Release.Namespace | b64enc) }}
{{- $_ := set $client "CARTWHEEL_HTTP_TOKEN" $data.CARTWHEEL_HTTP_TOKEN }}
{{- end }}
{{- if $client }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-client
  annotations: {helm.sh/resource-policy: keep}
data: {{- toYaml $client | nindent 2 }}
{{- end }}
