# SPDX-License-Identifier: Apache-2.0

image:
  # Build the image from the release archive, and push it to your registry.
  repository: registry.example/cairn
  # The default is the chart's appVersion.
  tag: ""
  pullSecrets: []

# The number of members, at most 9. Raft needs three to survive a failure, and PostgreSQL two.
replicas: 3

# Neither of these can be changed while the volumes exist.
consensus: raft # or postgres
backend: rocksdb # or lmdb, sqlite

postgres:
  # For example postgresql://cairn@db.example.com/cairn?sslmode=require, without a password.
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
  # Whether clients must present a certificate. Without that, auth.users is required.
  clientCertAuth: true
  # Each name gets a client certificate, in the Secret <name of the StatefulSet>-client-<name>. The name is the user.
  clients: [root]
  # Further DNS names by which clients reach the members.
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
    # For example --all, or --timeline=ID after a restore.
    extraArgs: []
    # The job also needs ephemeral storage for one copy of the store.
    resources:
      requests: {cpu: 250m, memory: 1Gi}
      limits: {memory: 1Gi}

monitoring:
  # These two need the Prometheus Operator. The rules cover all stores, so enable them in one release only.
  podMonitor: false
  rules: false
  # A ConfigMap for Grafana's dashboard sidecar.
  dashboard: false
  # The labels by which Prometheus and Grafana select these objects.
  labels: {}

persistence:
  # Only members over PostgreSQL can do without volumes.
  enabled: true
  size: 10Gi
  storageClass: ""

# Half of the memory limit. A third of the other half is for the key index: about three million keys.
memoryBudget: 768M
resources:
  requests: {cpu: 500m, memory: 1536Mi}
  limits: {memory: 1536Mi}

spread:
  topologyKey: kubernetes.io/hostname
  # Whether members stay pending if there are too few nodes. Turn this off to try the chart on one node.
  required: true

podAnnotations: {}
# Further options of the members, such as --auto-compaction-retention=1h.
extraArgs: []

# The remaining values apply to the members and to the job that verifies the archive.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
serviceAccountName: ""
priorityClassName: ""
nodeSelector: {}
tolerations: []
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
