{{- $name := include "cairn.name" . }}
{{- /* The annotations describe the volumes, and must outlast an uninstall as those do. */}}
{{- $annotations := dict
  "helm.sh/resource-policy" "keep"
  "cairn.io/backend" .Values.backend
  "cairn.io/consensus" .Values.consensus
  "cairn.io/history-retention" (include "cairn.historyRetention" . | default "0") -}}
# What a member with an empty volume needs. It is not part of the pods, so that a change restarts no member.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-first-start
  {{- include "cairn.metadataWith" (list . dict $annotations) | nindent 2 }}
{{- if eq .Values.consensus "raft" }}
data:
  {{- if contains "$(MEMBERS)" (include "cairn.member" .) }}
  MEMBERS: {{ include "cairn.members" (list . .Release.Namespace) }}
  {{- end }}
  {{- with include "cairn.restore" . }}{{ nindent 2 . }}{{ end }}
{{- end }}
