# The values from which docs/kubernetes/cairn.yaml is generated.
tls:
  source: secret
  secret: {name: cairn-tls, certificate: member.crt, key: member.key}
