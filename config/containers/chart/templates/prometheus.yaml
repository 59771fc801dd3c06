{{- /* Monitors and rules. A PodMonitor asks by address, so it needs no password. */}}
{{- $name := include "cartwheel.name" . }}
{{- $release := printf "%s/%s" .Release.Namespace $name }}
{{- range $part, $job := dict "web" "cartwheel" "redis" "cartwheel-redis" }}
{{- if and $.Values.prometheus.monitors (or (eq $part "web") $.Values.redis.enabled) }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}-{{ $part }}
  labels: {{ toJson $.Values.prometheus.labels }}
spec:
  selector:
    matchLabels: {app: {{ $name }}-{{ $part }}}
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $job }}}
        - {action: replace, targetLabel: cartwheel, replacement: {{ $release }}}
        {{- if eq $part "web" }}
        # The page stands for the cluster, so its series must outlive its pod.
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
metadata:
  name: {{ $name }}
  labels: {{ toJson .Values.prometheus.labels }}
spec: {{- toYaml $rules | nindent 2 }}
{{- end }}
