{{- if and (or .Values.archive.url .Values.archive.claim) .Values.archive.verify.schedule }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "cairn.name" . }}-verify
  labels:
    {{ include "cairn.label" . }}
spec:
  schedule: {{ quote .Values.archive.verify.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 1
      template:
        metadata:
          labels:
            # The services and the disruption budget must not count this pod as a member.
            {{ include "cairn.label" . }}-verify
        spec:
          {{- include "cairn.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: verify
              {{- include "cairn.container" . | nindent 14 }}
              command: [cairnutl]
              args: {{ concat (list "archive" "verify" "--scratch-dir=/tmp") .Values.archive.verify.extraArgs | toJson }}
              env:
                {{- include "cairn.env" . | trim | nindent 16 }}
              resources:
                {{- toYaml .Values.archive.verify.resources | nindent 16 }}
              volumeMounts:
                - {name: scratch, mountPath: /tmp}
                {{- include "cairn.volumeMounts" . | trim | nindent 16 }}
          volumes:
            - name: scratch
              emptyDir: {}
            {{- include "cairn.volumes" . | trim | nindent 12 }}
{{- end }}
