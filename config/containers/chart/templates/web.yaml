{{- /* The page, which also has the nodes' metrics. Without a password it shows no keys. */}}
{{- if or .Values.web.enabled .Values.prometheus.monitors }}
{{- $app := printf "%s-web" (include "cartwheel.name" .) -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $app }}
spec:
  replicas: 1
  strategy: {type: Recreate} # Two pages would give Prometheus each series twice.
  selector:
    matchLabels: {app: {{ $app }}}
  template:
    metadata: {{- include "cartwheel.podMetadata" (list . $app) | nindent 6 }}
    spec:
      {{- include "cartwheel.pod" . | nindent 6 }}
      containers:
        - name: web
          command: [cartwheel, web, --listen, "0.0.0.0:7180"
            {{- if .Values.web.enabled }}, --token, /secret/password{{ end }}{{ include "cartwheel.options" .Values.web.options }}]
          {{- include "cartwheel.client" (list .) | nindent 10 }}
          ports:
            - {name: metrics, containerPort: 7180}
          readinessProbe: # The page must stay in reach while the nodes are down.
            tcpSocket: {port: 7180}
          resources: {{- toYaml .Values.web.resources | nindent 12 }}
      {{- if .Values.web.enabled }}
          volumeMounts:
            - {name: secret, mountPath: /secret, readOnly: true}
      volumes:
        - name: secret
          secret:
            secretName: {{ include "cartwheel.secret" . }}
            defaultMode: 0440
            items: [{key: CARTWHEEL_WEB_PASSWORD, path: password}]
      {{- end }}
---
{{ include "cartwheel.service" (dict "root" . "app" $app "name" "http" "port" 7180 "metrics" 7180) }}
{{- end }}
