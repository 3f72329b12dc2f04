{{- if eq .Values.tls.source "cert-manager" }}
{{- $ca := print (include "cairn.name" .) "-ca" }}
{{- if not .Values.tls.issuerRef }}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $ca }}-self-signed
  labels:
    {{ include "cairn.label" . }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $ca }}
  labels:
    {{ include "cairn.label" . }}
spec:
  isCA: true
  commonName: {{ $ca }}
  secretName: {{ $ca }}
  duration: 87600h
  # A renewed CA keeps its key, so that the certificates it has signed stay valid.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $ca }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $ca }}
  labels:
    {{ include "cairn.label" . }}
spec:
  ca: {secretName: {{ $ca }}}
{{- end }}
{{- range $name, $subject := include "cairn.certificates" . | fromYaml }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}
  labels:
    {{ include "cairn.label" $ }}
spec:
  {{- toYaml $subject | nindent 2 }}
  secretName: {{ $name }}
  usages: [digital signature, client auth{{ if $subject.dnsNames }}, server auth{{ end }}]
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Always}
  issuerRef: {{ $.Values.tls.issuerRef | default (dict "name" $ca) | toJson }}
{{- end }}
{{- end }}
