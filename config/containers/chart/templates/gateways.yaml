{{- /* The gateways for Redis and HTTP. With --users, the first also starts if the Secret lacks its password. */}}
{{- $redis := dict "part" "redis" "protocol" "redis" "port" 6379 "metrics" 7191 "password" "CARTWHEEL_REDIS_PASSWORD" }}
{{- $http := dict "part" "http" "protocol" "http" "port" 7190 "password" "CARTWHEEL_HTTP_TOKEN" }}
{{- range list $redis $http }}
{{- $values := index $.Values .part }}
{{- $part := set (set . "root" $) "reads" (list "CARTWHEEL_SECRET" .password) }}
{{- $app := include "cartwheel.app" $part }}
{{- if $values.enabled }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "cartwheel.metadata" $part | nindent 2 }}
spec:
  replicas: {{ $values.replicas }}
  selector:
    matchLabels: {app: {{ $app }}}
  template:
    metadata: {{- include "cartwheel.podMetadata" $part | nindent 6 }}
    spec:
      {{- include "cartwheel.pod" $part | nindent 6 }}
      topologySpreadConstraints:
        {{- include "cartwheel.spread" (list $app "kubernetes.io/hostname") | nindent 8 }}
        {{- if $.Values.zones }}
        {{- include "cartwheel.spread" (list $app "topology.kubernetes.io/zone") | nindent 8 }}
        {{- end }}
      containers:
        - name: gateway
          command: [cartwheel, {{ .part }}, --users, --listen, "*:{{ .port }}"
            {{- with .metrics }}, --metrics, "*:{{ . }}"{{ end }}{{ include "cartwheel.tlsOptions" $ }}
            {{- range $values.sessions }}, --sessions, {{ quote . }}{{ end }}{{ include "cartwheel.options" $values.options }}]
          {{- include "cartwheel.client" (dict "root" $ "passwords" (list .password)) | nindent 10 }}
          ports:
            - {name: {{ .part }}, containerPort: {{ .port }}}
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
                  ask () { printf 'GET /ready HTTP/1.0\r\nAuthorization: Bearer %s\r\n\r\n' ${{ .password }}; }
                  {{- if include "cartwheel.tls" $ }}
                  ask | openssl s_client -quiet -connect 127.0.0.1:{{ .port }} 2>/dev/null | grep '^HTTP/1.. 200'
                  {{- else }}
                  exec 3<>/dev/tcp/127.0.0.1/{{ .port }}
                  ask >&3
                  grep '^HTTP/1.. 200' <&3
                  {{- end }}
            {{- end }}
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            preStop: # The Service sends new connections for a moment longer.
              exec: {command: [sleep, "5"]}
          resources: {{- toYaml $values.resources | nindent 12 }}
          volumeMounts: {{- include "cartwheel.serverMounts" $ | nindent 12 }}
      volumes: {{- include "cartwheel.serverVolumes" $ | nindent 8 }}
---
{{ include "cartwheel.budget" $part }}
---
{{ include "cartwheel.service" (set $part "forClients" true) }}
{{- end }}
{{- end }}
