image: {tag: "1", pullSecrets: [registry]}
replicas: 5
tls: {source: cert-manager, clients: [root, "007"], extraHosts: ["*.example.com"]}
archive:
  url: s3://backups/cairn
  retention: 0
  s3: {endpoint: "https://s3.example.com", region: eu-1, credentialsSecret: s3}
  verify: {extraArgs: [--all]}
monitoring: {podMonitor: true, rules: true, dashboard: true, labels: {release: prometheus}}
persistence: {storageClass: fast}
podAnnotations: {example.com/team: platform}
extraArgs: [--auto-compaction-retention=1h]
extraEnv: [{name: ETCD_ARCHIVE_S3_CA_FILE, value: /etc/s3/ca.crt}]
extraVolumes: [{name: s3-ca, configMap: {name: s3-ca}}]
extraVolumeMounts: [{name: s3-ca, mountPath: /etc/s3}]
serviceAccountName: store
priorityClassName: high
nodeSelector: {disk: ssd}
tolerations: [{key: dedicated, operator: Exists}]
