{{- $name := include "cairn.name" . }}
{{- $metadata := include "cairn.metadataWith" (list . .Values.monitoring.labels dict) }}
{{- if .Values.monitoring.podMonitor }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ $name }}
  {{- nindent 2 $metadata }}
spec:
  selector:
    matchLabels:
      {{ include "cairn.label" . }}
  podMetricsEndpoints:
    - port: metrics
      # A pod keeps its name across restarts, but not its address.
      relabelings:
        - action: replace
          sourceLabels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_name]
          separator: /
          targetLabel: instance
        {{- with .Values.monitoring.job }}
        - action: replace
          replacement: {{ quote . }}
          targetLabel: job
        {{- end }}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $name }}
  {{- nindent 2 $metadata }}
spec:
  {{- .Files.Get "files/alerts.yml" | trim | nindent 2 }}
    {{- if .Values.monitoring.podMonitor }}
    {{- $job := .Values.monitoring.job | default (print .Release.Namespace "/" $name) }}
    # The other rules need a member that reports, or at least a pod with an address.
    - name: {{ $name }}-release
      rules:
        - alert: CairnReleaseAbsent
          expr: absent(up{job="{{ $job }}"})
          for: 3m
          labels:
            severity: critical
          annotations:
            summary: Prometheus finds no pod of {{ $job }}
            action: Run 'kubectl describe' on the StatefulSet and its pods.
    {{- end }}
{{- end }}
{{- if .Values.monitoring.dashboard }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-dashboard
  {{- include "cairn.metadataWith" (list . (merge (dict) .Values.monitoring.labels (dict "grafana_dashboard" "1")) dict) | nindent 2 }}
data:
  cairn.json: |
    {{- .Files.Get "files/dashboard.json" | nindent 4 }}
{{- end }}
