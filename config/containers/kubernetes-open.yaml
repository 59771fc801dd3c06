# Three nodes. Without the Secret "cartwheel", each pod may read and write all keys.
# Set each "image" to your own, and the StatefulSet's "replicas" to your number of nodes.
# With a lower number, "kubectl apply" stops the further pods, also after a "kubectl scale".
# Each node needs a host of its own. To let nodes share hosts, delete the line "affinity".
# config/containers/render makes this file from the chart. See docs/operate/kubernetes.md.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: cartwheel
    app.kubernetes.io/name: cartwheel
spec:
  podSelector:
    matchLabels: {app: cartwheel}
  ingress:
    - from:
        - podSelector:
            matchLabels: {app: cartwheel}
    - from:
        - podSelector: {} # all pods of this namespace
      ports: # of each shard: for clients, for monitors, and while the secret changes
        - port: 7101
        - port: 7104
        - port: 7151
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: cartwheel
    app.kubernetes.io/name: cartwheel
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: cartwheel}
---
apiVersion: v1
kind: Service
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: cartwheel
    app.kubernetes.io/name: cartwheel
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other before they are ready
  selector: {app: cartwheel}
  ports: # A mesh passes only those that are listed.
    - {name: client, port: 7101, appProtocol: tcp}
    - {name: gossip, port: 7103, appProtocol: tcp}
    - {name: monitor, port: 7104, appProtocol: tcp}
    - {name: peer, port: 7102, appProtocol: tcp}
    - {name: spare, port: 7151, appProtocol: tcp}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cartwheel
  labels:
    app.kubernetes.io/component: node
    app.kubernetes.io/instance: cartwheel
    app.kubernetes.io/name: cartwheel
spec:
  serviceName: cartwheel
  replicas: 3
  podManagementPolicy: Parallel # a node with a lost volume must find the others running
  minReadySeconds: 30 # for hints, between two restarts
  selector:
    matchLabels: {app: cartwheel}
  template:
    metadata:
      labels:
        app: cartwheel
        app.kubernetes.io/component: node
        app.kubernetes.io/instance: cartwheel
        app.kubernetes.io/name: cartwheel
    spec:
      terminationGracePeriodSeconds: 300
      affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: cartwheel}}}]}}
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 7101
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: cartwheel}
      containers:
        - name: node
          command: [cartwheeld, --listen, "*"]
          envFrom: # CARTWHEEL_SECRET
            - secretRef: {name: cartwheel, optional: true}
          image: "cartwheel:local"
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          env:
            - {name: TMPDIR, value: /tmp}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: "metadata.namespace"}
            - name: CARTWHEELD_NODE_NAME
              valueFrom:
                fieldRef: {fieldPath: "metadata.name"}
            - name: CARTWHEELD_NODE_MACHINE
              valueFrom:
                fieldRef: {fieldPath: "spec.nodeName"}
            - {name: CARTWHEELD_ADVERTISE_CLIENT, value: "tcp://$(CARTWHEELD_NODE_NAME).cartwheel.$(POD_NAMESPACE).svc:7101"}
            - {name: CARTWHEELD_ADVERTISE_PEER, value: "tcp://$(CARTWHEELD_NODE_NAME).cartwheel.$(POD_NAMESPACE).svc:7102"}
            - {name: CARTWHEELD_ADVERTISE_GOSSIP, value: "tcp://$(CARTWHEELD_NODE_NAME).cartwheel.$(POD_NAMESPACE).svc:7103"}
            - {name: CARTWHEELD_CLUSTER_BOOTSTRAP, value: "all-seeds"}
            - {name: CARTWHEELD_CLUSTER_N, value: "3"}
            - {name: CARTWHEELD_CLUSTER_NAME, value: "cartwheel"}
            - {name: CARTWHEELD_CLUSTER_SEEDS, value: "tcp://cartwheel-0.cartwheel.$(POD_NAMESPACE).svc:7103 tcp://cartwheel-1.cartwheel.$(POD_NAMESPACE).svc:7103 tcp://cartwheel-2.cartwheel.$(POD_NAMESPACE).svc:7103"}
            - {name: CARTWHEELD_SECURITY_TRUSTED, value: "yes"}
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
              command: [cartwheel, status, --ready]
            timeoutSeconds: 10
          resources:
            limits:
              memory: 1Gi
            requests:
              cpu: 300m
              memory: 896Mi
          volumeMounts:
            - {name: data, mountPath: /var/lib/cartwheel}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
# checksum: 7305886457cc316a
