{{/* Parts that several objects share. Each takes the chart's root, unless its comment says otherwise. */}}

{{- define "cartwheel.name" -}}
{{ .Release.Name }}{{ if not (contains "cartwheel" .Release.Name) }}-cartwheel{{ end }}
{{- end }}

{{- define "cartwheel.secret" -}}
{{ .Values.existingSecret | default (include "cartwheel.name" .) }}
{{- end }}

{{/* What follows a pod's name in its address. Each namespace resolves it, under any cluster domain. */}}
{{- define "cartwheel.domain" -}}
{{ include "cartwheel.name" . }}.$(POD_NAMESPACE).svc
{{- end }}

{{/* (value): a quoted word. YAML reads `yes` as true, and Helm would print 1000000 as 1e+06. */}}
{{- define "cartwheel.word" -}}
{{- if kindIs "bool" . }}{{ ternary "yes" "no" . | quote }}
{{- else if kindIs "string" . }}{{ quote . }}
{{- else }}{{ toJson . | quote }}
{{- end }}
{{- end }}

{{/* (options): the rest of a command, as further items of a list in brackets. */}}
{{- define "cartwheel.options" -}}
{{ range . }}, {{ include "cartwheel.word" . }}{{ end }}
{{- end }}

{{/* (root, app): the metadata of a pod's template. */}}
{{- define "cartwheel.podMetadata" -}}
labels: {app: {{ last . }}}
{{- with (first .).Values.podAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "cartwheel.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  fsGroup: 7101
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* (app, label of hosts): a constraint that spreads pods where that is possible. */}}
{{- define "cartwheel.spread" -}}
- maxSkew: 1
  topologyKey: {{ last . }}
  whenUnsatisfiable: ScheduleAnyway
  labelSelector:
    matchLabels: {app: {{ first . }}}
{{- end }}

{{/* (variable, path): a variable with a field of its pod. */}}
{{- define "cartwheel.field" -}}
- name: {{ first . }}
  valueFrom:
    fieldRef: {fieldPath: {{ last . | quote }}}
{{- end }}

{{- define "cartwheel.image" -}}
{{ required "Build the Containerfile, push the image, and name it: --set image=REGISTRY/cartwheel:VERSION" .Values.image | quote }}
{{- end }}

{{/* (root, passwords...): the fields of a container that runs `cartwheel`. The last one is `env`. */}}
{{- define "cartwheel.client" -}}
{{- $root := first . -}}
image: {{ include "cartwheel.image" $root }}
securityContext:
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
  readOnlyRootFilesystem: true
env:
  {{- include "cartwheel.field" (list "POD_NAMESPACE" "metadata.namespace") | nindent 2 }}
  - name: CARTWHEEL_NODE # Further nodes are discovered.
    value: >-
      {{- range until 3 }}
      tcp://{{ include "cartwheel.name" $root }}-{{ . }}.{{ include "cartwheel.domain" $root }}:7101
      {{- end }}
  {{- range prepend (rest .) "CARTWHEEL_SECRET" }}
  - name: {{ . }}
    valueFrom:
      secretKeyRef: {name: {{ include "cartwheel.secret" $root }}, key: {{ . }}, optional: {{ or (eq . "CARTWHEEL_REDIS_PASSWORD") (and (eq . "CARTWHEEL_SECRET") $root.Values.allowOpen) }}}
  {{- end }}
  {{- with index $root.Values.settings "security/spare" }}
  - {name: CARTWHEELD_SECURITY_SPARE, value: {{ include "cartwheel.word" . }}}
  {{- end }}
{{- end }}

{{/* (storage): the spec of a claim. */}}
{{- define "cartwheel.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end }}

{{/* (app): lets a drain stop one pod at a time. */}}
{{- define "cartwheel.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ . }}}
{{- end }}

{{/* {root, app, name, port, forClients, metrics}: a Service, and the network policy of its pods. */}}
{{- define "cartwheel.service" -}}
{{- $values := .root.Values -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .app }}
spec:
  selector: {app: {{ .app }}}
  ports:
    - {name: {{ .name }}, port: {{ .port }}}
{{- if $values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .app }}
spec:
  podSelector:
    matchLabels: {app: {{ .app }}}
  ingress:
    - from:
        - podSelector: {} # all pods of this namespace
    {{- if and .forClients $values.networkPolicy.clients }}
    - from: {{- toYaml $values.networkPolicy.clients | nindent 8 }}
      ports: [{port: {{ .port }}}]
    {{- end }}
    {{- if and .metrics $values.prometheus.monitors $values.networkPolicy.monitors }}
    - from: {{- toYaml $values.networkPolicy.monitors | nindent 8 }}
      ports: [{port: {{ .metrics }}}]
    {{- end }}
{{- end }}
{{- end }}

{{/* {root, hook, script, arguments, passwords}: a pod that runs a script of files/ as a hook of Helm. */}}
{{- define "cartwheel.hook" -}}
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "cartwheel.name" .root }}-{{ .script }}
  annotations:
    helm.sh/hook: {{ .hook }}
    helm.sh/hook-delete-policy: before-hook-creation{{ if ne .hook "test" }},hook-succeeded{{ end }}
    helm.sh/hook-output-log-policy: hook-failed
    {{- with .root.Values.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 240
  {{- include "cartwheel.pod" .root | nindent 2 }}
  containers:
    - name: {{ .script }}
      command:
        - bash
        - -c
        - |
          {{- /* A kubelet reads $$ as $, and expands $(NAME). */}}
          {{- .root.Files.Get (printf "files/%s.sh" .script) | replace "$" "$$" | trim | nindent 10 }}
      args: [{{ .script }}{{ include "cartwheel.options" .arguments }}]
      resources:
        requests: {cpu: 50m, memory: 64Mi}
        limits: {cpu: "1", memory: 256Mi}
      {{- include "cartwheel.client" (prepend .passwords .root) | nindent 6 }}
{{- end }}
