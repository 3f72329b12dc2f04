# SPDX-License-Identifier: Apache-2.0

# A parent chart can set these for all its charts. The chart's own values take precedence, except for the registry.
global:
  imageRegistry: ""
  imagePullSecrets: []
  storageClass: ""

# Names the store <release>-<nameOverride>, so that a parent chart can include several.
# A store under another name has other volumes.
nameOverride: ""

image:
  # Build the image from the release archive, and push it to your registry.
  repository: registry.example/cairn
  # The default is the chart's appVersion, which only a numbered release changes. Give each other build a tag of its own.
  tag: ""
  # sha256:... It takes the place of the tag.
  digest: ""
  pullPolicy: ""
  pullSecrets: []

# The number of members, at most 9. Raft needs three to survive a failure, and PostgreSQL two.
replicas: 3

# How long replaced and deleted values stay readable, such as 30m or 24h; 0 keeps them until a client compacts.
# If this is empty, a new release gets 1h, and an existing one keeps what it has. Argo CD cannot tell them apart, so set it there.
historyRetention: ""

# Neither of these can be changed while the volumes exist.
consensus: raft # or postgres
backend: rocksdb # or lmdb, sqlite

postgres:
  # For example postgresql://cairn@db.example.com/cairn, without a password. The server's certificate is verified.
  # For a private CA, mount it with extraVolumes and extraVolumeMounts, and append ?sslrootcert=FILE.
  url: ""
  schema: cairn
  # An existing Secret with the key 'password'.
  passwordSecret: ""

tls:
  # generated:    Helm creates a CA and certificates for ten years, and keeps them after an uninstall. Tools that run
  #               'helm template', such as Argo CD, would replace them at each run and need another source.
  # cert-manager: cert-manager issues and renews the certificates.
  # secret:       an existing Secret holds the members' certificate.
  source: generated
  # Whether clients connect without TLS. Unless auth.users is set, whoever reaches a pod or the Service,
  # even through a load balancer, can then read and write all keys.
  # Members always use TLS among themselves.
  plaintextClients: false
  # Whether TLS clients must present a certificate. Without that, auth.users is required.
  clientCertAuth: true
  # Each name gets a client certificate, in the Secret <name of the StatefulSet>-client-<name>. The name is the user.
  # Taking a name out revokes nothing: the Secret stays, and the certificate is valid until it expires.
  clients: [root]
  # Further DNS names and IP addresses by which clients reach the members.
  extraHosts: []
  # For cert-manager: an issuer that provides ca.crt, as {name: ..., kind: ...}. By default the chart creates a CA.
  issuerRef: {}
  # For the source 'secret'. The Secret also needs the key ca.crt.
  secret:
    name: ""
    certificate: tls.crt
    key: tls.key

# The content of --initial-users-file. It is applied once; make later changes with etcdctl.
auth:
  # root: {no-password: true}
  # shop: {password-file: shop, roles: [shop]}
  users: {}
  # shop: [{access: readwrite, prefix: /shop/}]
  roles: {}
  # An existing Secret. Each password-file names one of its keys.
  passwordSecret: ""

# The continuous backup. Set either url or claim.
archive:
  # s3://bucket/prefix
  url: ""
  # An existing PersistentVolumeClaim with the access mode ReadWriteMany.
  claim: ""
  retention: 72h
  # An existing Secret whose key 'key' encrypts the archive. Keep a copy outside the cluster.
  keySecret: ""
  s3:
    endpoint: ""
    region: ""
    # An existing Secret whose key 'credentials' has the format of ~/.aws/credentials.
    credentialsSecret: ""
  verify:
    # When a job restores the archive as a test; "" for never.
    schedule: "17 3 * * *"
    # A job that takes longer fails, so that it does not hold up the next one.
    deadlineSeconds: 21600
    # For example --all.
    extraArgs: []
    # The job also needs ephemeral storage for one copy of the store.
    resources:
      requests: {cpu: 250m, memory: 1Gi}
      limits: {memory: 1Gi}

# What the release begins with if all its volumes are empty. Each restore runs only once, so these values may stay.
restore:
  # archive or file
  from: ""
  # For the archive: a revision, or a time such as "2026-12-26 14:05 UTC". The default is the newest state.
  revision: ""
  time: ""
  # For an archive that several clusters have written: a name from 'cairnutl archive list', or newest.
  timeline: ""
  # For a file: an existing PersistentVolumeClaim, and the file's relative path in it. The first pod writes a receipt next to the file.
  claim: ""
  path: ""
  # For a file without a checksum, such as member/snap/db of a dead etcd.
  skipHashCheck: false
  # By default the revision rises and the history is dropped, so that watchers start again. 0 keeps both, for a move.
  bumpRevision: ""
  # Adds exactly this number to the revision, for clients that keep revisions in 32 bits.
  raiseRevisionBy: ""
  # Change this to run the same restore once more.
  id: ""

# The Service for clients.
service:
  type: ClusterIP # or NodePort, LoadBalancer
  annotations: {}
  # 0 lets Kubernetes choose.
  nodePort: 0
  loadBalancerSourceRanges: []

clusterDomain: cluster.local

monitoring:
  # These two need the Prometheus Operator. The rules cover all stores, so enable them in one release only.
  podMonitor: false
  rules: false
  # The label "job" of the members' metrics; "" for NAMESPACE/STATEFULSET. Give each store its own.
  # etcd's alerts and dashboards need a name with "etcd" in it, such as cairn-etcd.
  job: ""
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboard: false
  # The labels by which Prometheus and Grafana select these objects.
  labels: {}

persistence:
  # Only members over PostgreSQL can do without volumes.
  enabled: true
  # docs/operate/helm.md shows how to enlarge existing volumes.
  size: 10Gi
  # "-" selects volumes without a class.
  storageClass: ""

# By default half of the memory limit. The key index gets a part of the rest.
memoryBudget: ""
resources:
  requests: {cpu: 500m, memory: 1536Mi}
  limits: {memory: 1536Mi}

spread:
  topologyKey: kubernetes.io/hostname
  # Whether members stay pending if there are fewer than three nodes. Turn this off to try the chart on one node.
  required: true

affinity: {}
podAnnotations: {}
# Further options of the members, such as --quota-backend-bytes=4294967296. They override the chart's own, including those for TLS.
extraArgs: []

# For all objects. The labels are also given to the pods.
commonLabels: {}
commonAnnotations: {}

# The remaining values apply to the members and to the jobs.
podLabels: {}
# Each plugin is a volume with its jars, as in policy: {configMap: {name: policy-jars}}.
plugins: {}
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
serviceAccountName: ""
priorityClassName: ""
nodeSelector: {}
tolerations: []
# If the platform assigns the user, as OpenShift does, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
