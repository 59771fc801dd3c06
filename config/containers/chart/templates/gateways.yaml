{{- /* The gateways for Redis and HTTP. With --users, the first also starts if the Secret lacks its password. */}}
{{- $redis := dict "name" "redis" "port" 6379 "metrics" 7191 "password" "CARTWHEEL_REDIS_PASSWORD" }}
{{- $http := dict "name" "http" "port" 7190 "password" "CARTWHEEL_HTTP_TOKEN" }}
{{- range list $redis $http }}
{{- $values := index $.Values .name }}
{{- $app := printf "%s-%s" (include "cartwheel.name" $) .name }}
{{- if $values.enabled }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $app }}
spec:
  replicas: {{ $values.replicas }}
  selector:
    matchLabels: {app: {{ $app }}}
  template:
    metadata: {{- include "cartwheel.podMetadata" (list $ $app) | nindent 6 }}
    spec:
      {{- include "cartwheel.pod" $ | nindent 6 }}
      topologySpreadConstraints:
        {{- include "cartwheel.spread" (list $app "kubernetes.io/hostname") | nindent 8 }}
        {{- if $.Values.zones }}
        {{- include "cartwheel.spread" (list $app "topology.kubernetes.io/zone") | nindent 8 }}
        {{- end }}
      containers:
        - name: gateway
          command: [cartwheel, {{ .name }}, --users, --listen, "0.0.0.0:{{ .port }}"
            {{- with .metrics }}, --metrics, "0.0.0.0:{{ . }}"{{ end }}
            {{- range $values.sessions }}, --sessions, {{ quote . }}{{ end }}{{ include "cartwheel.options" $values.options }}]
          {{- include "cartwheel.client" (list $ .password) | nindent 10 }}
          ports:
            - {name: {{ .name }}, containerPort: {{ .port }}}
            {{- with .metrics }}
            - {name: metrics, containerPort: {{ . }}}
            {{- end }}
          readinessProbe:
            {{- if .metrics }}
            httpGet: {port: {{ .metrics }}, path: /ready}
            {{- else }}
            exec: # This /ready needs the password, which httpGet cannot take from a Secret.
              command:
                - bash
                - -ec
                - |
                  exec 3<>/dev/tcp/127.0.0.1/{{ .port }}
                  printf 'GET /ready HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n' ${{ .password }} >&3
                  grep '^HTTP/1.. 200' <&3
            {{- end }}
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            preStop: # The Service sends new connections for a moment longer.
              exec: {command: [sleep, "5"]}
          resources: {{- toYaml $values.resources | nindent 12 }}
---
{{ include "cartwheel.budget" $app }}
---
{{ include "cartwheel.service" (merge (dict "root" $ "app" $app "forClients" true) .) }}
{{- end }}
{{- end }}
