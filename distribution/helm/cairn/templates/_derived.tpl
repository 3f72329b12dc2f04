{{/* The settings that follow from other values, or from the release that exists. */}}

{{/* The options that extraArgs and extraEnv set, as a mapping from their variables. The chart's defaults yield to them. */}}
{{- define "cairn.extraOptions" -}}
{{- range .Values.extraArgs }}
{{ include "cairn.variable" . }}: true
{{- end }}
{{- range .Values.extraEnv }}
{{ quote .name }}: true
{{- end }}
{{- end }}

{{/*
The host names, one of which a member's certificate must have. A Secret of the user's may hold a certificate for each pod.
The result is empty if extraArgs or extraEnv says how members identify themselves.
*/}}
{{- define "cairn.peerHosts" -}}
{{- $extra := include "cairn.extraOptions" . | fromYaml }}
{{- $isSecret := eq .Values.tls.source "secret" }}
{{- if not (or $extra.ETCD_PEER_CERT_ALLOWED_CN $extra.ETCD_PEER_CERT_ALLOWED_HOSTNAME (and $isSecret $extra.ETCD_PEER_CLIENT_CERT_FILE)) }}
{{- range until (ternary 9 1 $isSecret) }}
{{- if . }},{{ end }}
{{- printf "%s-%d.%[1]s.$(NAMESPACE).svc" (include "cairn.name" $) . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The value of --initial-cluster. The argument is a list of the root and the namespace. */}}
{{- define "cairn.members" -}}
{{- range until (int (first .).Values.replicas) }}
{{- if . }},{{ end }}
{{- printf "%s-%d=https://%[1]s-%[2]d.%[1]s.%[3]s.svc:2380" (include "cairn.name" (first $)) . (last $) }}
{{- end }}
{{- end }}

{{/* By default half of the container's memory. Empty if that is not named, or if extraArgs or extraEnv sets the budget. */}}
{{- define "cairn.memoryBudget" -}}
{{- $resources := .Values.resources | default dict }}
{{- $memory := ($resources.limits).memory | default ($resources.requests).memory | default 0 | include "cairn.mebibytes" | int64 }}
{{- if .Values.memoryBudget }}
{{- .Values.memoryBudget }}
{{- else if and $memory (not (include "cairn.extraOptions" . | fromYaml).ETCD_MEMORY_BUDGET) }}
{{- div $memory 2 | max 256 }}M
{{- end }}
{{- end }}

{{/* Not empty if the release has data. It may have been uninstalled. */}}
{{- define "cairn.exists" -}}
{{- $name := include "cairn.name" . }}
{{- if lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}true{{ end }}
{{- range until 9 }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}true{{ end }}
{{- end }}
{{- end }}

{{/* The annotations in which the ConfigMap remembers the settings of the existing data. */}}
{{- define "cairn.remembered" -}}
{{- $kept := lookup "v1" "ConfigMap" .Release.Namespace (print (include "cairn.name" .) "-first-start") }}
{{- dig "metadata" "annotations" dict $kept | toYaml }}
{{- end }}

{{/*
Compaction cannot be undone, so the default applies only to a store that is known to be new. Without a view of the cluster, that is
known only if the chart generates the certificates: such output is useless for an existing release.
*/}}
{{- define "cairn.historyRetention" -}}
{{- $extra := include "cairn.extraOptions" . | fromYaml }}
{{- $given := include "cairn.text" .Values.historyRetention }}
{{- if or $extra.ETCD_AUTO_COMPACTION_RETENTION $extra.ETCD_AUTO_COMPACTION_MODE }}
{{- if $given }}
{{- fail "historyRetention contradicts the option for compaction in extraArgs or extraEnv; remove one of them" }}
{{- end }}
{{- else if $given }}
{{- $given }}
{{- else if or (include "cairn.exists" .) (and .Release.IsUpgrade (not (include "cairn.seesCluster" .))) }}
{{- get (include "cairn.remembered" . | fromYaml) "cairn.io/history-retention" | default "0" }}
{{- else if eq (include "cairn.text" (.Values.restore).bumpRevision) "0" }}
{{- 0 }}
{{- else if or (include "cairn.seesCluster" .) (eq .Values.tls.source "generated") }}
{{- "1h" }}
{{- else }}
{{- 0 }}
{{- end }}
{{- end }}

{{/* The specification of the claims in the existing StatefulSet, which Kubernetes does not allow to change. */}}
{{- define "cairn.existingClaim" -}}
{{- range dig "spec" "volumeClaimTemplates" list (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "cairn.name" .)) }}
{{- toYaml .spec }}
{{- end }}
{{- end }}

{{- define "cairn.claim" -}}
{{- $existing := include "cairn.existingClaim" . | fromYaml }}
{{- $class := coalesce .Values.persistence.storageClass (.Values.global).storageClass (.Values.global).defaultStorageClass -}}
accessModes: ["ReadWriteOnce"]
{{- if and $existing (not .Values.persistence.storageClass) }}
{{- with pick $existing "storageClassName" }}
{{ toYaml . }}
{{- end }}
{{- else if $class }}
storageClassName: {{ eq $class "-" | ternary "" $class | quote }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.persistence.size }}
{{- end }}

{{/* The variables for --initial-restore. Their text identifies the receipt, so equal values must give equal text in all releases. */}}
{{- define "cairn.restore" -}}
{{- if (.Values.restore).from }}
{{- with .Values.restore }}
{{- $isFile := eq .from "file" }}
{{- $exactly := include "cairn.text" .raiseRevisionBy }}
{{- $bump := include "cairn.text" .bumpRevision | default (and $isFile (not $exactly) | ternary "1000000000" "") }}
{{- $options := and $isFile (ne $bump "0") | ternary (list "mark-compacted=true") list }}
{{- range $option, $value := dict "bump-revision" $bump "raise-revision-by" $exactly "skip-hash-check" .skipHashCheck "timeline" .timeline "to-revision" (include "cairn.text" .revision) "to-time" .time }}
{{- if $value }}
{{- $options = append $options (print $option "=" $value) }}
{{- end }}
{{- end -}}
ETCD_INITIAL_RESTORE: {{ ternary (print "/var/lib/restore/" .path) "archive" $isFile | quote }}
ETCD_INITIAL_RESTORE_OPTIONS: {{ join "," $options | quote }}
ETCD_INITIAL_RESTORE_ID: {{ include "cairn.text" .id | quote }}
{{- end }}
{{- end }}
{{- end }}
