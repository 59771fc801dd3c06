{{- /* The nodes. The selector, serviceName and the claim are those of 0.9.0: Kubernetes allows no change. */}}
{{- $name := include "cartwheel.name" . }}
{{- $part := dict "root" . "part" "node" "apart" (ternary $name "" (not .Values.shareHosts)) }}
{{- $settings := include "cartwheel.settings" . | fromJson }}
{{- $spare := index .Values.settings "security/spare" | default 50 -}}
apiVersion: v1
kind: Service
metadata: {{- include "cartwheel.metadata" $part | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other before they are ready
  selector: {app: {{ $name }}}
  ports: # A mesh passes only those that are listed.
    {{- range $shard, $port := include "cartwheel.clientPorts" . | splitList " " }}
    {{- range $socket, $offset := dict "client" 0 "peer" 1 "gossip" 2 "monitor" 3 "spare" $spare }}
    - {name: {{ $socket }}{{ if $shard }}-{{ add1 $shard }}{{ end }}, port: {{ add $port $offset }}, appProtocol: tcp}
    {{- end }}
    {{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "cartwheel.metadata" $part | nindent 2 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.nodes }}
  podManagementPolicy: Parallel # a node with a lost volume must find the others running
  minReadySeconds: 30 # for hints, between two restarts
  selector:
    matchLabels: {app: {{ $name }}}
  template:
    metadata: {{- include "cartwheel.podMetadata" $part | nindent 6 }}
    spec:
      terminationGracePeriodSeconds: 300
      {{- include "cartwheel.pod" $part | nindent 6 }}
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
          command: [cartwheeld, --listen, "*"{{ include "cartwheel.options" .Values.options }}]
          envFrom: # CARTWHEEL_SECRET
            - secretRef: {name: {{ include "cartwheel.secret" . }}{{ if .Values.allowOpen }}, optional: true{{ end }}}
          {{- include "cartwheel.container" $part | nindent 10 }}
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
            {{- if not $settings.CARTWHEELD_CLUSTER_SEEDS }}
            - name: CARTWHEELD_CLUSTER_SEEDS
              valueFrom:
                configMapKeyRef: {name: {{ $name }}-seeds, key: seeds}
            {{- end }}
            {{- range $variable, $word := $settings }}
            - {name: {{ $variable }}, value: {{ $word }}}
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
          volumeMounts:
            - {name: data, mountPath: /var/lib/cartwheel}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec: {{- include "cartwheel.claim" .Values.storage | nindent 8 }}
---
{{ include "cartwheel.budget" $part }}
{{- if not $settings.CARTWHEELD_CLUSTER_SEEDS }}
---
# Each pod is a seed, up to the limit of 64, so that empty pods wait for those with data.
# The list is outside the pods' template, so that scaling restarts none.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "cartwheel.metadata" (dict "root" . "part" "node" "name" (print $name "-seeds")) | nindent 2 }}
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
metadata: {{- include "cartwheel.metadata" $part | nindent 2 }}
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
        - port: {{ add . $spare }}
        {{- end }}
{{- end }}

{{- /* The client port of each shard, as actors/runtime/config/shard_config.c assigns them. */}}
{{- define "cartwheel.clientPorts" -}}
{{ range until (int .Values.shards) }}{{ if . }} {{ end }}{{ add 7101 (mul (div . 12) 100) (mul (mod . 12) 4) }}{{ end }}
{{- end }}
