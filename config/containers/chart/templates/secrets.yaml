{{- /* The cluster's Secret, and that for applications. Values that exist are kept. */}}
{{- $name := include "cartwheel.name" . }}
{{- $data := include "cartwheel.secretData" . | fromJson }}
{{- $keep := dict "helm.sh/resource-policy" "keep" }}
{{- $s := ternary "" "s" (empty (include "cartwheel.tls" .)) }}
{{- if not .Values.existingSecret }}
{{- /* A cluster answers with a list, even if that is empty. Without a cluster, `lookup` gives nothing. */}}
{{- if not (or (lookup "v1" "Secret" .Release.Namespace $name) (lookup "v1" "Service" .Release.Namespace "")) }}
{{- fail (printf "This rendering cannot see the cluster, so each one would draw a new secret and new passwords. With `helm template` or Argo CD, set existingSecret to a Secret of your own. If this release runs already, first protect the Secrets %s and %[1]s-client from pruning, and then set existingSecret=%[1]s. See docs/operate/kubernetes.md#a-secret-of-your-own. For a trial of `helm install` or `helm upgrade`, use --dry-run=server." $name) }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "cartwheel.metadata" (dict "root" . "part" "node" "annotations" $keep) | nindent 2 }}
data: {{- toYaml $data | nindent 2 }}
{{- end }}

{{- $client := dict }}
{{- if and .Values.redis.enabled $data.CARTWHEEL_REDIS_PASSWORD }}
{{- $password := b64dec $data.CARTWHEEL_REDIS_PASSWORD | regexFind "^[^\r\n]*" | urlquery | replace "+" "%20" }}
{{- $_ := set $client "REDIS_URL" (printf "redis%s://:%s@%s-redis.%s.svc:6379" $s $password $name .Release.Namespace | b64enc) }}
{{- end }}
{{- if and .Values.http.enabled $data.CARTWHEEL_HTTP_TOKEN }}
{{- $_ := set $client "CARTWHEEL_HTTP_URL" (printf "http%s://%s-http.%s.svc:7190" $s $name .Release.Namespace | b64enc) }}
{{- $_ := set $client "CARTWHEEL_HTTP_TOKEN" $data.CARTWHEEL_HTTP_TOKEN }}
{{- end }}
{{- if $client }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "cartwheel.metadata" (dict "root" . "part" "client" "annotations" $keep) | nindent 2 }}
data: {{- toYaml $client | nindent 2 }}
{{- end }}
