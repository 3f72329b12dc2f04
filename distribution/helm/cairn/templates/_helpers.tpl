{{/* The name of the StatefulSet, and the prefix of all other names. */}}
{{- define "cairn.name" -}}
{{ .Release.Name }}{{ if not (contains "cairn" .Release.Name) }}-cairn{{ end }}
{{- end }}

{{/* Selects the members. The selector of an existing StatefulSet cannot be changed. */}}
{{- define "cairn.label" -}}
app.kubernetes.io/name: {{ include "cairn.name" . }}
{{- end }}

{{/*
The certificates to issue, by the name of their Secret. The members' certificate names all nine possible pods, so that it stays valid
when the cluster grows. A wildcard would make the check of a peer's address depend on reverse DNS.
*/}}
{{- define "cairn.certificates" -}}
{{- $name := include "cairn.name" . -}}
{{ $name }}-tls:
  commonName: member
  ipAddresses: [127.0.0.1]
  dnsNames:
    {{- range until 9 }}
    - {{ $name }}-{{ . }}.{{ $name }}.{{ $.Release.Namespace }}.svc
    {{- end }}
    - {{ $name }}-client
    - {{ $name }}-client.{{ .Release.Namespace }}
    - {{ $name }}-client.{{ .Release.Namespace }}.svc
    - {{ $name }}-client.{{ .Release.Namespace }}.svc.cluster.local
    - localhost
    {{- range .Values.tls.extraHosts }}
    - {{ quote . }}
    {{- end }}
{{- range .Values.tls.clients }}
{{ $name }}-client-{{ . }}:
  commonName: {{ quote . }}
{{- end }}
{{- end }}

{{/* The members and the job that verifies the archive share the remaining templates. */}}
{{- define "cairn.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $field := list "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" }}
{{- with get $.Values $field }}
{{ toYaml (dict $field .) }}
{{- end }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "cairn.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
securityContext:
  allowPrivilegeEscalation: false
  capabilities:
    drop: ["ALL"]
  readOnlyRootFilesystem: true
{{- end }}

{{- define "cairn.env" -}}
{{- with .Values.archive }}
{{- if or .url .claim }}
{{- range $variable, $value := dict
  "URL" (.url | default "file:///var/lib/archive")
  "RETENTION" (toString .retention)
  "KEY_FILE" (and .keySecret "/etc/cairn/archive/key")
  "S3_ENDPOINT" .s3.endpoint
  "S3_REGION" .s3.region
  "S3_CREDENTIALS_FILE" (and .s3.credentialsSecret "/etc/cairn/s3/credentials") }}
{{- if $value }}
- name: ETCD_ARCHIVE_{{ $variable }}
  value: {{ quote $value }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.extraEnv }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "cairn.volumeMounts" -}}
{{- if .Values.archive.claim }}
- {name: archive, mountPath: /var/lib/archive}
{{- end }}
{{- if .Values.archive.keySecret }}
- {name: archive-key, mountPath: /etc/cairn/archive, readOnly: true}
{{- end }}
{{- if .Values.archive.s3.credentialsSecret }}
- {name: s3, mountPath: /etc/cairn/s3, readOnly: true}
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "cairn.volumes" -}}
{{- with .Values.archive.claim }}
- name: archive
  persistentVolumeClaim: {claimName: {{ quote . }}}
{{- end }}
{{- with .Values.archive.keySecret }}
- name: archive-key
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- with .Values.archive.s3.credentialsSecret }}
- name: s3
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}
