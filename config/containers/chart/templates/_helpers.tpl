{{/*
Parts that several objects share. Each takes the chart's root, unless its comment says otherwise.
With `helm upgrade --reuse-values`, the values that are newer than the release's chart are missing.
*/}}

{{/* ---- names and metadata ---- */}}

{{/* An alias changes .Chart.Name, so the default does not use that. */}}
{{- define "cartwheel.name" -}}
{{- $name := .Values.nameOverride | default "cartwheel" -}}
{{ .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-" $name) (contains $name .Release.Name)) }}
{{- end }}

{{/* {root, part}: the name of a part's objects, and the label `app` of its pods. */}}
{{- define "cartwheel.app" -}}
{{ include "cartwheel.name" .root }}{{ if ne .part "node" }}-{{ .part }}{{ end }}
{{- end }}

{{/* What follows a pod's name in its address. Each namespace resolves it, under any cluster domain. */}}
{{- define "cartwheel.domain" -}}
{{ include "cartwheel.name" . }}.$(POD_NAMESPACE).svc
{{- end }}

{{/* {root, part, labels}: those labels, and the ones that objects and pods share. No selector has these. */}}
{{- define "cartwheel.labels" -}}
{{- $own := dict "app.kubernetes.io/name" (.root.Values.nameOverride | default "cartwheel")
    "app.kubernetes.io/instance" .root.Release.Name "app.kubernetes.io/component" .part -}}
{{ mergeOverwrite $own (.root.Values.commonLabels | default dict) (.labels | default dict) | toYaml }}
{{- end }}

{{/* {root, part, name, labels, annotations}: the metadata of an object. The last three are optional. */}}
{{- define "cartwheel.metadata" -}}
{{- $chart := dict "app.kubernetes.io/managed-by" .root.Release.Service "app.kubernetes.io/version" .root.Chart.AppVersion
    "helm.sh/chart" (print "cartwheel-" .root.Chart.Version | replace "+" "_") -}}
name: {{ .name | default (include "cartwheel.app" .) | toYaml }}
labels: {{- mergeOverwrite $chart (include "cartwheel.labels" . | fromYaml) | toYaml | nindent 2 }}
{{- with mergeOverwrite dict (.root.Values.commonAnnotations | default dict) (.annotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/*
{root, part, reads}: the metadata of a pod's template. A program reads the Secret only at its start, so
the keys in `reads` get a checksum, which restarts the pod.
*/}}
{{- define "cartwheel.podMetadata" -}}
{{- $labels := mergeOverwrite dict (.root.Values.podLabels | default dict) (dict "app" (include "cartwheel.app" .)) }}
{{- $annotations := mergeOverwrite dict (.root.Values.podAnnotations | default dict) }}
{{- $data := include "cartwheel.secretData" .root | fromJson }}
{{- $read := dict }}
{{- range .reads }}{{ $read = merge $read (pick $data .) }}{{ end }}
{{- with $read }}{{ $_ := set $annotations "checksum/secret" (toJson . | sha256sum) }}{{ end -}}
labels: {{- include "cartwheel.labels" (dict "root" .root "part" .part "labels" $labels) | nindent 2 }}
{{- with $annotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* ---- secrets ---- */}}

{{- define "cartwheel.secret" -}}
{{ .Values.existingSecret | default (include "cartwheel.name" .) }}
{{- end }}

{{/* The data of that Secret, as JSON. The chart's own gets the keys that it lacks, once for each rendering. */}}
{{- define "cartwheel.secretData" -}}
{{- if not (hasKey . "secretData") }}
{{- $data := (lookup "v1" "Secret" .Release.Namespace (include "cartwheel.secret" .)).data | default dict }}
{{- if not .Values.existingSecret }}
{{- $secret := randBytes 32 | replace "+" "-" | replace "/" "_" | trimSuffix "=" | print "cws1_" }}
{{- $data = merge $data (dict "CARTWHEEL_SECRET" (b64enc $secret)) }}
{{- range list "CARTWHEEL_REDIS_PASSWORD" "CARTWHEEL_HTTP_TOKEN" "CARTWHEEL_WEB_PASSWORD" }}
{{- $data = merge $data (dict . (randAlphaNum 40 | b64enc)) }}
{{- end }}
{{- end }}
{{- $_ := set . "secretData" $data }}
{{- end }}
{{- toJson .secretData }}
{{- end }}

{{/* The name of the Secret with the certificate, or nothing if TLS is off. */}}
{{- define "cartwheel.tls" -}}
{{- if (.Values.tls).enabled }}
{{- required "tls.enabled requires tls.existingSecret: the name of a Secret with tls.crt and tls.key." .Values.tls.existingSecret }}
{{- end }}
{{- end }}

{{/* ---- commands ---- */}}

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

{{/* The same for a server's TLS. */}}
{{- define "cartwheel.tlsOptions" -}}
{{ if include "cartwheel.tls" . }}, --tls-certificate, /tls/tls.crt, --tls-key, /tls/tls.key{{ end }}
{{- end }}

{{/* The settings that all nodes share, as JSON. Each value is a quoted word, under the name of its variable. */}}
{{- define "cartwheel.settings" -}}
{{- $settings := dict "cluster/name" (include "cartwheel.name" .) "cluster/n" 3 "cluster/bootstrap" "all-seeds" }}
{{- if gt (int .Values.shards) 1 }}{{ $_ := set $settings "node/shards" .Values.shards }}{{ end }}
{{- if .Values.allowOpen }}{{ $_ := set $settings "security/trusted" "yes" }}{{ end }}
{{- range $setting, $value := .Values.settings }}{{ $_ := set $settings $setting $value }}{{ end }}
{{- $variables := dict }}
{{- range $setting, $value := $settings }}
{{- $_ := set $variables (print "CARTWHEELD_" $setting | replace "/" "_" | upper) (include "cartwheel.word" $value) }}
{{- end }}
{{- toJson $variables }}
{{- end }}

{{/* ---- pods ---- */}}

{{/* (root, key): podSecurityContext or securityContext. The values of 0.10.0 have neither, nor fullnameOverride. */}}
{{- define "cartwheel.context" -}}
{{- $values := (first .).Values }}
{{- $context := dict }}
{{- if not (hasKey $values "fullnameOverride") }}
{{- $context = get (fromYaml `
podSecurityContext: {runAsNonRoot: true, fsGroup: 7101, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}`) (last .) }}
{{- end }}
{{- range $key, $value := index $values (last .) }}
{{- if kindIs "invalid" $value }}{{ $_ := unset $context $key }}{{ else }}{{ $_ := set $context $key $value }}{{ end }}
{{- end }}
{{- toYaml $context }}
{{- end }}

{{/* The `partition` of the present StatefulSet, which an operator sets. No rollout reaches a pod with a lower number. */}}
{{- define "cartwheel.partition" -}}
{{ lookup "apps/v1" "StatefulSet" .Release.Namespace (include "cartwheel.name" .) | dig "spec" "updateStrategy" "rollingUpdate" "partition" 0 | int }}
{{- end }}

{{/* The command that ends that hold. */}}
{{- define "cartwheel.endHold" -}}
kubectl -n {{ .Release.Namespace }} patch statefulset/{{ include "cartwheel.name" . }} -p '{"spec": {"updateStrategy": {"rollingUpdate": {"partition": 0}}}}'
{{- end }}

{{- define "cartwheel.account" -}}
{{- with .Values.serviceAccount }}{{ .name | default (ternary "" (include "cartwheel.name" $) (not .create)) }}{{ end }}
{{- end }}

{{/* {root, apart, defaultAccount}: the fields that all pods share. No two pods with the label `app: APART` share a host. */}}
{{- define "cartwheel.pod" -}}
{{- $values := .root.Values }}
{{- $affinity := $values.affinity | default dict | deepCopy }}
{{- with .apart }}
{{- $anti := $affinity.podAntiAffinity | default dict }}
{{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (dict "app" .)) }}
{{- $terms := prepend ($anti.requiredDuringSchedulingIgnoredDuringExecution | default list) $term }}
{{- $_ := set $affinity "podAntiAffinity" (set $anti "requiredDuringSchedulingIgnoredDuringExecution" $terms) }}
{{- end -}}
automountServiceAccountToken: {{ ($values.serviceAccount).automount | default false }}
{{- with and (not .defaultAccount) (include "cartwheel.account" .root) }}
{{- /* Kubernetes copies each of these fields to the other. If the chart set only one, no rollback could remove it. */}}
serviceAccountName: {{ quote . }}
serviceAccount: {{ quote . }}
{{- end }}
enableServiceLinks: false
securityContext: {{- include "cartwheel.context" (list .root "podSecurityContext") | nindent 2 }}
{{- range $key, $value := set (pick $values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName") "affinity" $affinity }}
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

{{/* {root, tmp}: the fields that all containers share. The last one is `env`. TMPDIR is `tmp`, or /tmp. */}}
{{- define "cartwheel.container" -}}
image: {{ required "Build the Containerfile, push the image, and name it: --set image=REGISTRY/cartwheel:VERSION" .root.Values.image | quote }}
{{- with .root.Values.imagePullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext: {{- include "cartwheel.context" (list .root "securityContext") | nindent 2 }}
env:
  - {name: TMPDIR, value: {{ .tmp | default "/tmp" }}}
  {{- include "cartwheel.field" (list "POD_NAMESPACE" "metadata.namespace") | nindent 2 }}
{{- end }}

{{/* {root, tmp, passwords}: the same for a container that runs `cartwheel`. */}}
{{- define "cartwheel.client" -}}
{{- $root := .root -}}
{{ include "cartwheel.container" . }}
  - name: CARTWHEEL_NODE # Further nodes are discovered.
    value: >-
      {{- range until 3 }}
      tcp://{{ include "cartwheel.name" $root }}-{{ . }}.{{ include "cartwheel.domain" $root }}:7101
      {{- end }}
  {{- range prepend (.passwords | default list) "CARTWHEEL_SECRET" }}
  - name: {{ . }}
    valueFrom:
      secretKeyRef: {name: {{ include "cartwheel.secret" $root }}, key: {{ . }}, optional: {{ or (eq . "CARTWHEEL_REDIS_PASSWORD") (and (eq . "CARTWHEEL_SECRET") $root.Values.allowOpen) }}}
  {{- end }}
  {{- with index $root.Values.settings "security/spare" }}
  - {name: CARTWHEELD_SECURITY_SPARE, value: {{ include "cartwheel.word" . }}}
  {{- end }}
{{- end }}

{{/* The mounts of a gateway or the dashboard. The kubelet renews the certificate only in a whole folder. */}}
{{- define "cartwheel.serverMounts" -}}
- {name: tmp, mountPath: /tmp}
{{- if include "cartwheel.tls" . }}
- {name: tls, mountPath: /tls, readOnly: true}
{{- end }}
{{- end }}

{{/* Their volumes. A folder on the host's disk would keep an autoscaler from moving the pod. */}}
{{- define "cartwheel.serverVolumes" -}}
- {name: tmp, emptyDir: {medium: Memory}}
{{- with include "cartwheel.tls" . }}
- {name: tls, secret: {secretName: {{ quote . }}}}
{{- end }}
{{- end }}

{{/* ---- whole objects ---- */}}

{{/* (storage): the spec of a claim. */}}
{{- define "cartwheel.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .size }}}
{{- end }}

{{/* {root, part}: lets a drain stop one pod at a time. */}}
{{- define "cartwheel.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "cartwheel.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: {{ include "cartwheel.app" . }}}
{{- end }}

{{/* {root, part, protocol, port, forClients, metrics}: a Service, and the network policy of its pods. */}}
{{- define "cartwheel.service" -}}
{{- $values := .root.Values }}
{{- $service := (index $values .part).service | default dict }}
{{- $app := include "cartwheel.app" . -}}
apiVersion: v1
kind: Service
metadata: {{- include "cartwheel.metadata" (dict "root" .root "part" .part "annotations" $service.annotations) | nindent 2 }}
spec:
  {{- range $key, $value := omit $service "annotations" }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  selector: {app: {{ $app }}}
  ports:
    {{- /* A mesh takes the protocol from the port's name, unless appProtocol says another. */}}
    - {name: {{ .protocol }}, port: {{ .port }}{{ if include "cartwheel.tls" .root }}, appProtocol: {{ ternary "https" "tls" (eq .protocol "http") }}{{ end }}}
{{- if $values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "cartwheel.metadata" . | nindent 2 }}
spec:
  podSelector:
    matchLabels: {app: {{ $app }}}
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

{{/*
{root, part, hook, script, arguments, passwords, env}: a pod that runs a script of files/ as a hook of Helm.
With `command` in place of `script`, it runs that, and gets no secret.
*/}}
{{- define "cartwheel.hook" -}}
{{- $root := .root }}
{{- $part := .part | default .script }}
{{- $annotations := mergeOverwrite dict ($root.Values.podAnnotations | default dict) (dict "helm.sh/hook" .hook
    "helm.sh/hook-delete-policy" (print "before-hook-creation" (ternary "" ",hook-succeeded" (eq .hook "test")))
    "helm.sh/hook-output-log-policy" "hook-failed") }}
{{- /* An upgrade makes a new service account only after its hooks. */}}
{{- $isEarly := and (eq .hook "pre-upgrade") ($root.Values.serviceAccount).create
    (lookup "v1" "Service" $root.Release.Namespace (include "cartwheel.name" $root))
    (not (lookup "v1" "ServiceAccount" $root.Release.Namespace (include "cartwheel.account" $root))) -}}
apiVersion: v1
kind: Pod
metadata: {{- include "cartwheel.metadata" (dict "root" $root "part" $part "labels" $root.Values.podLabels "annotations" $annotations) | nindent 2 }}
spec:
  restartPolicy: Never
  activeDeadlineSeconds: 240
  {{- include "cartwheel.pod" (dict "root" $root "defaultAccount" $isEarly) | nindent 2 }}
  containers:
    - name: {{ $part }}
      {{- if .script }}
      command:
        - bash
        - -c
        - |
          {{- /* A kubelet reads $$ as $, and expands $(NAME). */}}
          {{- $root.Files.Get (printf "files/%s.sh" .script) | replace "$" "$$" | trim | nindent 10 }}
      args: [{{ .script }}{{ include "cartwheel.options" .arguments }}]
      {{- else }}
      command: [{{ first .command }}{{ include "cartwheel.options" (rest .command) }}]
      {{- end }}
      {{- include (ternary "cartwheel.container" "cartwheel.client" (empty .script)) . | nindent 6 }}
        {{- range .env }}
        - {{ toJson . }}
        {{- end }}
      resources:
        requests: {cpu: 50m, memory: 64Mi}
        limits: {cpu: "1", memory: 256Mi}
      volumeMounts:
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: tmp, emptyDir: {medium: Memory}}
{{- end }}
