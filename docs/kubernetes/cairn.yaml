# SPDX-License-Identifier: Apache-2.0
#
# Three members on three nodes, with TLS between them and for their clients. A pod that has lost its volume rejoins by itself, and the
# StatefulSet can be scaled up to the five pods that the certificate names. Create the secret 'cairn-tls' first:
#
#   cairnutl cert --dir certs --client root \
#     member=cairn-0.cairn.default.svc,cairn-1.cairn.default.svc,cairn-2.cairn.default.svc,cairn-3.cairn.default.svc,cairn-4.cairn.default.svc,cairn-client.default.svc,localhost
#   kubectl create secret generic cairn-tls --from-file=certs/ca.crt --from-file=certs/member.crt --from-file=certs/member.key
#
# For another namespace, replace 'default' in these host names.
#
# The members keep all history. Unless the clients compact, change --auto-compaction-retention below, for example to 1h.
#
# The rest of this file is generated from the chart in distribution/helm/cairn.
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: cairn
  labels:
    app.kubernetes.io/name: cairn
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: cairn
---
# What a member with an empty volume needs. It is not part of the pods, so that a change restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: cairn-first-start
  labels:
    app.kubernetes.io/name: cairn
  annotations:
    cairn.io/backend: rocksdb
    cairn.io/consensus: raft
    cairn.io/history-retention: "0"
    helm.sh/resource-policy: keep
data:
---
apiVersion: v1
kind: Service
metadata:
  name: cairn
  labels:
    app.kubernetes.io/name: cairn
spec:
  # A headless service gives the members DNS names. These must resolve before any member is ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: cairn
  ports:
    - name: client
      port: 2379
    - name: peer
      port: 2380
---
apiVersion: v1
kind: Service
metadata:
  name: cairn-client
  labels:
    app.kubernetes.io/name: cairn
spec:
  # One address for clients that do not accept a list of endpoints.
  selector:
    app.kubernetes.io/name: cairn
  ports:
    - name: client
      port: 2379
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cairn
  labels:
    app.kubernetes.io/name: cairn
spec:
  serviceName: cairn
  replicas: 3
  # Start the pods in parallel, because bootstrapping a cluster needs all initial members.
  podManagementPolicy: Parallel
  # The cluster's DNS may return a replaced pod's old address for 30 seconds. The next member must not stop before that.
  minReadySeconds: 35
  # updateStrategy is left out, so that an operator can pause a rollout with 'kubectl patch', whatever applies this object.
  selector:
    matchLabels:
      app.kubernetes.io/name: cairn
  template:
    metadata:
      labels:
        app.kubernetes.io/name: cairn
      annotations:
        checksum/pod: 555f8084c1c8ad46
        prometheus.io/port: "2381"
        prometheus.io/scrape: "true"
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      # Spread the members, so that a node failure affects only a minority.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          # Without this, two members share a node if there are fewer than three nodes.
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: cairn
      containers:
        - name: cairn
          image: registry.example/cairn:0.1.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: ["ALL"]
            readOnlyRootFilesystem: true
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/cairn/data
            - "--backend=rocksdb"
            - --auto-compaction-retention=0
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://$(POD_NAME).cairn.$(NAMESPACE).svc:2379
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(POD_NAME).cairn.$(NAMESPACE).svc:2380
            - --initial-cluster=cairn-0=https://cairn-0.cairn.$(NAMESPACE).svc:2380,cairn-1=https://cairn-1.cairn.$(NAMESPACE).svc:2380,cairn-2=https://cairn-2.cairn.$(NAMESPACE).svc:2380
            # A pod that is not in this list, or whose cluster already runs, asks the leader to admit it.
            - --auto-rejoin
            - --initial-cluster-token=cairn
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --cert-file=/etc/cairn/tls/member.crt
            - --key-file=/etc/cairn/tls/member.key
            - --trusted-ca-file=/etc/cairn/tls/ca.crt
            - --client-cert-auth=true
            - --peer-cert-file=/etc/cairn/tls/member.crt
            - --peer-key-file=/etc/cairn/tls/member.key
            - --peer-trusted-ca-file=/etc/cairn/tls/ca.crt
            - --peer-client-cert-auth=true
            # The same CA signs the certificates of clients, which must not pass as members.
            - --peer-cert-allowed-hostname=cairn-0.cairn.$(NAMESPACE).svc,cairn-1.cairn.$(NAMESPACE).svc,cairn-2.cairn.$(NAMESPACE).svc,cairn-3.cairn.$(NAMESPACE).svc,cairn-4.cairn.$(NAMESPACE).svc,cairn-5.cairn.$(NAMESPACE).svc,cairn-6.cairn.$(NAMESPACE).svc,cairn-7.cairn.$(NAMESPACE).svc,cairn-8.cairn.$(NAMESPACE).svc
          envFrom:
            - configMapRef: {name: cairn-first-start}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            # An operator annotates the survivor of a lost majority. The annotation goes with the pod, so no later start is forced.
            - name: ETCD_FORCE_NEW_CLUSTER
              valueFrom:
                fieldRef:
                  fieldPath: metadata.annotations['cairn.io/force-new-cluster']
            - name: ETCD_MEMORY_BUDGET
              value: 768M
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
          # 'kubectl describe pod' then shows why a member has refused to start.
          terminationMessagePolicy: FallbackToLogsOnError
          # /livez passes as soon as the process listens, also during recovery and without a majority.
          startupProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 5
            failureThreshold: 24
          livenessProbe:
            httpGet:
              path: /livez
              port: metrics
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: metrics
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            limits:
              memory: 1536Mi
            requests:
              cpu: 500m
              memory: 1536Mi
          volumeMounts:
            - {name: data, mountPath: /var/lib/cairn}
            - {name: tls, mountPath: /etc/cairn/tls, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: "cairn-tls", defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 10Gi
