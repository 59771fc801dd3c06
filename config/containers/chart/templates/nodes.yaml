{{- /* The nodes. The selector, serviceName and the claim are those of 0.9.0: Kubernetes allows no change. */}}
{{- $name := include "cartwheel.name" . }}
{{- $settings := dict "cluster/name" $name "cluster/n" 3 "cluster/bootstrap" "all-seeds" }}
{{- if gt (int .Values.shards) 1 }}{{ $_ := set $settings "node/shards" .Values.shards }}{{ end }}
{{- if .Values.allowOpen }}{{ $_ := set $settings "security/trusted" "yes" }}{{ end }}
{{- range $setting, $value := .Values.settings }}{{ $_ := set $settings $setting $value }}{{ end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other before they are ready
  selector: {app: {{ $name }}}
  ports:
    - {name: client, port: 7101}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.nodes }}
  podManagementPolicy: Parallel # a node with a lost volume must find the others running
  minReadySeconds: 30 # for hints, between two restarts
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata: {{- include "cartwheel.podMetadata" (list . $name) | nindent 6 }}
    spec:
      terminationGracePeriodSeconds: 300
      {{- include "cartwheel.pod" . | nindent 6 }}
      {{- if not .Values.shareHosts }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: {{ $name }}}
      {{- end }}
      {{- if or .Values.shareHosts .Values.zones }}
      topologySpreadConstraints:
        {{- if .Values.shareHosts }}
        {{- include "cartwheel.spread" (list $name "kubernetes.io/hostname") | nindent 8 }}
        {{- end }}
        {{- if .Values.zones }}
        - maxSkew: 1
          minDomains: 3
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: {app: {{ $name }}}
        {{- end }}
      {{- end }}
      containers:
        - name: node
          image: {{ include "cartwheel.image" . }}
          command: [cartwheeld, --listen, 0.0.0.0{{ include "cartwheel.options" .Values.options }}]
          envFrom: # CARTWHEEL_SECRET
            - secretRef: {name: {{ include "cartwheel.secret" . }}{{ if .Values.allowOpen }}, optional: true{{ end }}}
          env:
            {{- include "cartwheel.field" (list "POD_NAMESPACE" "metadata.namespace") | nindent 12 }}
            {{- include "cartwheel.field" (list "CARTWHEELD_NODE_NAME" "metadata.name") | nindent 12 }}
            {{- /* A pod that is alone on its host counts as a machine, so a drain moves no data. */}}
            {{- if .Values.shareHosts }}
            {{- include "cartwheel.field" (list "CARTWHEELD_NODE_MACHINE" "spec.nodeName") | nindent 12 }}
            {{- end }}
            {{- if .Values.zones }}
            {{- include "cartwheel.field" (list "CARTWHEELD_NODE_ZONE" "metadata.labels['topology.kubernetes.io/zone']") | nindent 12 }}
            {{- end }}
            {{- range $offset, $socket := list "CLIENT" "PEER" "GOSSIP" }}
            - {name: CARTWHEELD_ADVERTISE_{{ $socket }}, value: "tcp://$(CARTWHEELD_NODE_NAME).{{ include "cartwheel.domain" $ }}:{{ add 7101 $offset }}"}
            {{- end }}
            {{- if not (hasKey $settings "cluster/seeds") }}
            - name: CARTWHEELD_CLUSTER_SEEDS
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-seeds, key: seeds}
            {{- end }}
            {{- range $setting, $value := $settings }}
            - {name: CARTWHEELD_{{ $setting | replace "/" "_" | upper }}, value: {{ include "cartwheel.word" $value }}}
            {{- end }}
          ports:
            - {name: client, containerPort: 7101}
          startupProbe: # a salvage may take long
            tcpSocket: {port: 7101}
            failureThreshold: 360
          livenessProbe: # it must not fail because other nodes do
            tcpSocket: {port: 7101}
            failureThreshold: 60
          readinessProbe: # when it passes, the next pod may be stopped
            exec:
              {{- if eq (int .Values.shards) 1 }}
              command: [cartwheel, status, --ready]
              {{- else }}
              command:
                - sh
                - -ec
                - for port in {{ include "cartwheel.clientPorts" . }}; do cartwheel --node 127.0.0.1:$port status --ready; done
              {{- end }}
            timeoutSeconds: 10
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/cartwheel}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec: {{- include "cartwheel.claim" .Values.storage | nindent 8 }}
---
{{ include "cartwheel.budget" $name }}
{{- if not (hasKey $settings "cluster/seeds") }}
---
# Each pod is a seed, up to the limit of 64, so that empty pods wait for those with data.
# The list is outside the pods' template, so that scaling restarts none.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-seeds
data:
  seeds: >-
    {{- range until (min .Values.nodes 64 | int) }}
    tcp://{{ $name }}-{{ . }}.{{ include "cartwheel.domain" $ | replace "$(POD_NAMESPACE)" $.Release.Namespace }}:7103
    {{- end }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $name }}
spec:
  podSelector:
    matchLabels: {app: {{ $name }}}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: {{ $name }}}
    - from:
        - podSelector: {} # all pods of this namespace
        {{- with .Values.networkPolicy.clients }}{{ toYaml . | nindent 8 }}{{ end }}
      ports: # of each shard: for clients, for monitors, and while the secret changes
        {{- range include "cartwheel.clientPorts" . | splitList " " }}
        - port: {{ . }}
        - port: {{ add . 3 }}
        - port: {{ add . (index $settings "security/spare" | default 50) }}
        {{- end }}
{{- end }}

{{- /* The client port of each shard, as actors/runtime/shard_config.c assigns them. */}}
{{- define "cartwheel.clientPorts" -}}
{{ range until (int .Values.shards) }}{{ if . }} {{ end }}{{ add 7101 (mul (div . 12) 100) (mul (mod . 12) 4) }}{{ end }}
{{- end }}
