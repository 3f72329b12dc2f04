replicas: 1
tls: {source: cert-manager, issuerRef: {name: company, kind: ClusterIssuer}}
