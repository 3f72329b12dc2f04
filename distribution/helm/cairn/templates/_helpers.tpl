{{/*
'helm upgrade --reuse-values' keeps the defaults of the former chart. The templates therefore allow each newer value to be absent.
*/}}

{{/* The name of the StatefulSet, and the prefix of all other names. */}}
{{- define "cairn.name" -}}
{{- if .Values.nameOverride }}
{{- .Release.Name }}-{{ .Values.nameOverride }}
{{- else }}
{{- .Release.Name }}{{ if not (contains "cairn" .Release.Name) }}-cairn{{ end }}
{{- end }}
{{- end }}

{{/* Selects the members. The selector of an existing StatefulSet cannot be changed. */}}
{{- define "cairn.label" -}}
app.kubernetes.io/name: {{ include "cairn.name" . }}
{{- end }}

{{/* The labels and annotations of an object. The argument is a list of the root, further labels and further annotations. */}}
{{- define "cairn.metadataWith" -}}
{{- $root := first . -}}
labels: {{- merge (include "cairn.label" $root | fromYaml) (index . 1 | default dict) ($root.Values.commonLabels | default dict) | toYaml | nindent 2 }}
{{- with merge (dict) (index . 2 | default dict) ($root.Values.commonAnnotations | default dict) }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "cairn.metadata" -}}
{{ include "cairn.metadataWith" (list . dict dict) }}
{{- end }}

{{/* Empty under 'helm template' and Argo CD, where every look-up finds nothing. */}}
{{- define "cairn.seesCluster" -}}
{{ if lookup "apps/v1" "StatefulSet" .Release.Namespace "" }}true{{ end }}
{{- end }}

{{/* Converts a quantity of Kubernetes, such as 1.5Gi, to whole mebibytes. */}}
{{- define "cairn.mebibytes" -}}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
{{- $factors := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 }}
{{- $factor := get $factors $unit | required (printf "'%v' is not a size; use a unit such as Mi or Gi" .) }}
{{- divf (mulf (toString . | trimSuffix $unit) $factor) 0x1p20 | int64 }}
{{- end }}

{{/* Prints a value as typed. Helm reads a number in a file as a fraction, and would print 1873001 as 1.873001e+06. */}}
{{- define "cairn.text" -}}
{{ if kindIs "float64" . }}{{ int64 . }}{{ else if not (kindIs "invalid" .) }}{{ . }}{{ end }}
{{- end }}

{{/* The variable that sets the same option as a flag. */}}
{{- define "cairn.variable" -}}
ETCD_{{ regexFind "[a-z][a-z0-9-]*" . | replace "-" "_" | upper }}
{{- end }}

{{/*
The certificates to issue, by the name of their Secret. The members' certificate names all nine possible pods, so that it stays valid
when the cluster grows. A wildcard would make the check of a peer's address depend on reverse DNS.
*/}}
{{- define "cairn.certificates" -}}
{{- $name := include "cairn.name" . -}}
{{- $addresses := list "127.0.0.1" }}
{{- $hosts := list }}
{{- range $domain := list "svc" (print "svc." (.Values.clusterDomain | default "cluster.local")) }}
{{- range until 9 }}
{{- $hosts = append $hosts (printf "%s-%d.%[1]s.%[3]s.%s" $name . $.Release.Namespace $domain) }}
{{- end }}
{{- $hosts = append $hosts (printf "%s-client.%s.%s" $name $.Release.Namespace $domain) }}
{{- end }}
{{- $hosts = concat $hosts (list (print $name "-client") (print $name "-client." .Release.Namespace) "localhost") }}
{{- range .Values.tls.extraHosts }}
{{- if regexMatch "^[0-9.]+$|:" . }}
{{- $addresses = append $addresses . }}
{{- else }}
{{- $hosts = append $hosts . }}
{{- end }}
{{- end -}}
{{ $name }}-tls:
  commonName: member
  ipAddresses: {{ toJson $addresses }}
  dnsNames: {{ toJson $hosts }}
{{- range .Values.tls.clients }}
{{ $name }}-client-{{ . }}:
  commonName: {{ quote . }}
{{- end }}
{{- end }}
