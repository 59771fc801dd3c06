{{- /* The continuous backup. Restores run in its pod too. */}}
{{- if .Values.backup.enabled }}
{{- $app := printf "%s-backup" (include "cartwheel.name" .) -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $app }}
  annotations: {helm.sh/resource-policy: keep}
spec: {{- include "cartwheel.claim" .Values.backup.storage | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $app }}
spec:
  replicas: 1
  strategy: {type: Recreate} # A folder has one follower.
  selector:
    matchLabels: {app: {{ $app }}}
  template:
    metadata: {{- include "cartwheel.podMetadata" (list . $app) | nindent 6 }}
    spec:
      hostname: {{ $app }} # The follower's name. Under a new one, the former would count as stopped.
      {{- include "cartwheel.pod" . | nindent 6 }}
      containers:
        - name: backup
          command: [cartwheel, export, --follow, /backup/keys{{ include "cartwheel.options" .Values.backup.options }}]
          {{- include "cartwheel.client" (list .) | nindent 10 }}
            - {name: TMPDIR, value: /backup}
          resources: {{- toYaml .Values.backup.resources | nindent 12 }}
          volumeMounts:
            - {name: backup, mountPath: /backup}
      volumes:
        - name: backup
          persistentVolumeClaim: {claimName: {{ $app }}}
{{- end }}
