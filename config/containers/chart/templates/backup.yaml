{{- /* The continuous backup. Restores run in its pod too. */}}
{{- if .Values.backup.enabled }}
{{- $part := dict "root" . "part" "backup" "reads" (list "CARTWHEEL_SECRET") }}
{{- $app := include "cartwheel.app" $part -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {{- include "cartwheel.metadata" (dict "root" . "part" "backup" "annotations" (dict "helm.sh/resource-policy" "keep")) | nindent 2 }}
spec: {{- include "cartwheel.claim" .Values.backup.storage | nindent 2 }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "cartwheel.metadata" $part | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate} # A folder has one follower.
  selector:
    matchLabels: {app: {{ $app }}}
  template:
    metadata: {{- include "cartwheel.podMetadata" $part | nindent 6 }}
    spec:
      hostname: {{ $app }} # The follower's name. Under a new one, the former would count as stopped.
      {{- include "cartwheel.pod" $part | nindent 6 }}
      containers:
        - name: backup
          command: [cartwheel, export, --follow, /backup/keys{{ include "cartwheel.options" .Values.backup.options }}]
          {{- include "cartwheel.client" (dict "root" . "tmp" "/backup") | nindent 10 }}
          readinessProbe: # Without it, a follower that exits at each start would pass `--wait`.
            exec: {command: ["true"]}
            initialDelaySeconds: 20 # A follower that reaches no node has exited by then.
          resources: {{- toYaml .Values.backup.resources | nindent 12 }}
          volumeMounts:
            - {name: backup, mountPath: /backup}
            {{- with .Values.backup.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
        {{- with .Values.backup.extraContainers }}{{ toYaml . | nindent 8 }}{{ end }}
      volumes:
        - name: backup
          persistentVolumeClaim: {claimName: {{ $app }}}
        {{- with .Values.backup.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
{{- end }}
