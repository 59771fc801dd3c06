{{- /* Monitors and rules. A PodMonitor asks by address, so it needs no password. */}}
{{- $name := include "cartwheel.name" . }}
{{- $release := printf "%s/%s" .Release.Namespace $name }}
{{- range $part, $job := dict "web" "cartwheel" "redis" "cartwheel-redis" }}
{{- if and $.Values.prometheus.monitors (or (eq $part "web") $.Values.redis.enabled) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {{- include "cartwheel.metadata" (dict "root" $ "part" $part "labels" $.Values.prometheus.labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {app: {{ $name }}-{{ $part }}}
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      {{- if and (eq $part "web") (include "cartwheel.tls" $) }}
      # No certificate has a pod's address, and the metrics must also arrive after it has expired.
      scheme: https
      tlsConfig: {insecureSkipVerify: true}
      {{- end }}
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        - {action: replace, targetLabel: cartwheel, replacement: {{ $release }}}
        {{- if eq $part "web" }}
        # The dashboard stands for the cluster, so its series must outlive its pod.
        - {action: replace, targetLabel: instance, replacement: {{ $release }}}
        - {action: labeldrop, regex: pod}
        {{- end }}
{{- end }}
{{- end }}

{{- if .Values.prometheus.rules }}
{{- $rules := .Files.Get "files/rules.yml" | fromYaml }}
{{- /* Each metric gets the monitors' label, or two releases would both raise each alert. */}}
{{- if .Values.prometheus.monitors }}
{{- range $rules.groups }}
{{- range .rules }}
{{- $scoped := regexReplaceAll `\b(cartwheel_\w+|up)\b` .expr (printf "${1}{cartwheel=%q}" $release) }}
{{- $_ := set . "expr" (replace "}{" "," $scoped) }}
{{- end }}
{{- end }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {{- include "cartwheel.metadata" (dict "root" . "part" "alerts" "name" $name "labels" .Values.prometheus.labels) | nindent 2 }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
