{{- /* The service account of all pods. It needs no rights. */}}
{{- if (.Values.serviceAccount).create }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "cartwheel.metadata" (dict "root" . "part" "account" "name" (include "cartwheel.account" .)
  "annotations" .Values.serviceAccount.annotations) | nindent 2 }}
automountServiceAccountToken: {{ .Values.serviceAccount.automount | default false }}
{{- end }}
