{{/* The specification of a member's pod. The list of members comes from a ConfigMap, so that scaling restarts no member. */}}
{{- define "cairn.member" -}}
{{- /* A pod that names one claim in two volumes may never start. */}}
{{- $restoreVolume := eq (toString (.Values.restore).claim) .Values.archive.claim | ternary "archive" "restore" }}
{{- $scheme := empty .Values.tls.plaintextClients | ternary "https" "http" }}
{{- $name := include "cairn.name" . }}
{{- $tls := eq .Values.tls.source "secret" | ternary .Values.tls.secret (dict "name" (print $name "-tls") "certificate" "tls.crt" "key" "tls.key") -}}
{{ include "cairn.pod" . }}
{{- with .Values.affinity }}
affinity: {{- toYaml . | nindent 2 }}
{{- end }}
# Spread the members, so that a node failure affects only a minority.
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: {{ toYaml .Values.spread.topologyKey }}
    {{- if .Values.spread.required }}
    # Without this, two members share a node if there are fewer than three nodes.
    minDomains: 3
    whenUnsatisfiable: DoNotSchedule
    {{- else }}
    whenUnsatisfiable: ScheduleAnyway
    {{- end }}
    labelSelector:
      matchLabels:
        {{ include "cairn.label" . }}
containers:
  - name: cairn
    {{- include "cairn.container" . | nindent 4 }}
    args:
      - --name=$(POD_NAME)
      - --data-dir=/var/lib/cairn/data
      - {{ print "--backend=" .Values.backend | quote }}
      {{- with include "cairn.historyRetention" . }}
      - --auto-compaction-retention={{ . }}
      {{- end }}
      - --listen-client-urls={{ $scheme }}://0.0.0.0:2379
      - --advertise-client-urls={{ $scheme }}://$(POD_NAME).{{ $name }}.$(NAMESPACE).svc:2379
      - --listen-peer-urls=https://0.0.0.0:2380
      - --initial-advertise-peer-urls=https://$(POD_NAME).{{ $name }}.$(NAMESPACE).svc:2380
      {{- if eq .Values.consensus "raft" }}
      {{- if and (eq .Values.tls.source "secret") (not (include "cairn.seesCluster" .)) }}
      {{- /* Nothing else ties such a manifest to a namespace, so it may be applied to any. */}}
      - --initial-cluster={{ include "cairn.members" (list . "$(NAMESPACE)") }}
      {{- else }}
      - --initial-cluster=$(MEMBERS)
      {{- end }}
      # A pod that is not in this list, or whose cluster already runs, asks the leader to admit it.
      - --auto-rejoin
      - --initial-cluster-token={{ $name }}
      {{- else }}
      - --consensus=postgres
      - {{ print "--postgres-url=" .Values.postgres.url | quote }}
      - {{ print "--postgres-schema=" .Values.postgres.schema | quote }}
      {{- if .Values.postgres.passwordSecret }}
      - --postgres-password-file=/etc/cairn/postgres/password
      {{- end }}
      {{- end }}
      - --listen-metrics-urls=http://0.0.0.0:2381
      {{- if eq $scheme "https" }}
      - --cert-file=/etc/cairn/tls/{{ $tls.certificate }}
      - --key-file=/etc/cairn/tls/{{ $tls.key }}
      {{- if .Values.tls.clientCertAuth }}
      - --trusted-ca-file=/etc/cairn/tls/ca.crt
      - --client-cert-auth=true
      {{- end }}
      {{- end }}
      - --peer-cert-file=/etc/cairn/tls/{{ $tls.certificate }}
      - --peer-key-file=/etc/cairn/tls/{{ $tls.key }}
      - --peer-trusted-ca-file=/etc/cairn/tls/ca.crt
      - --peer-client-cert-auth=true
      {{- with include "cairn.peerHosts" . }}
      # The same CA signs the certificates of clients, which must not pass as members.
      - --peer-cert-allowed-hostname={{ . }}
      {{- end }}
      {{- if .Values.auth.users }}
      - --initial-users-file=/etc/cairn/users/users.yaml
      {{- end }}
      {{- range .Values.extraArgs }}
      - {{ quote . }}
      {{- end }}
    envFrom:
      - configMapRef: {name: {{ $name }}-first-start}
    env:
      - name: POD_NAME
        valueFrom:
          fieldRef:
            fieldPath: metadata.name
      - name: NAMESPACE
        valueFrom:
          fieldRef:
            fieldPath: metadata.namespace
      {{- if eq .Values.consensus "raft" }}
      # An operator annotates the survivor of a lost majority. The annotation goes with the pod, so no later start is forced.
      - name: ETCD_FORCE_NEW_CLUSTER
        valueFrom:
          fieldRef:
            fieldPath: metadata.annotations['cairn.io/force-new-cluster']
      {{- /* A member refuses this guard without --auto-rejoin. */}}
      {{- if and (or .Values.archive.url .Values.archive.claim) (not (regexMatch "(?i)-auto-rejoin=[0f]" (join " " .Values.extraArgs))) }}
      - name: ETCD_INITIAL_REQUIRE_EMPTY_ARCHIVE
        value: "true"
      {{- end }}
      {{- end }}
      {{- with include "cairn.memoryBudget" . }}
      - name: ETCD_MEMORY_BUDGET
        value: {{ . }}
      {{- end }}
      {{- with include "cairn.env" . }}{{ trim . | nindent 6 }}{{ end }}
    ports:
      - name: client
        containerPort: 2379
      - name: peer
        containerPort: 2380
      - name: metrics
        containerPort: 2381
    # 'kubectl describe pod' then shows why a member has refused to start.
    terminationMessagePolicy: FallbackToLogsOnError
    # /livez passes as soon as the process listens, also during recovery and without a majority.
    startupProbe:
      httpGet:
        path: /livez
        port: metrics
      periodSeconds: 5
      failureThreshold: 24
    livenessProbe:
      httpGet:
        path: /livez
        port: metrics
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 6
    readinessProbe:
      httpGet:
        path: /readyz
        port: metrics
      periodSeconds: 5
      timeoutSeconds: 5
    resources:
      {{- toYaml .Values.resources | nindent 6 }}
    volumeMounts:
      - {name: data, mountPath: /var/lib/cairn}
      - {name: tls, mountPath: /etc/cairn/tls, readOnly: true}
      {{- if .Values.postgres.passwordSecret }}
      - {name: postgres, mountPath: /etc/cairn/postgres, readOnly: true}
      {{- end }}
      {{- if .Values.auth.users }}
      - {name: users, mountPath: /etc/cairn/users, readOnly: true}
      {{- end }}
      {{- if (.Values.restore).claim }}
      - {name: {{ $restoreVolume }}, mountPath: /var/lib/restore}
      {{- end }}
      {{- with include "cairn.volumeMounts" . }}{{ trim . | nindent 6 }}{{ end }}
volumes:
  - name: tls
    secret: {secretName: {{ quote $tls.name }}, defaultMode: 0440}
  {{- with .Values.postgres.passwordSecret }}
  - name: postgres
    secret: {secretName: {{ quote . }}, defaultMode: 0440}
  {{- end }}
  {{- if .Values.auth.users }}
  - name: users
    projected:
      defaultMode: 0440
      sources:
        - configMap: {name: {{ $name }}-users}
        {{- with .Values.auth.passwordSecret }}
        - secret: {name: {{ quote . }}}
        {{- end }}
  {{- end }}
  {{- with and (eq $restoreVolume "restore") (.Values.restore).claim }}
  - name: restore
    persistentVolumeClaim: {claimName: {{ quote . }}}
  {{- end }}
  {{- with include "cairn.volumes" . }}{{ trim . | nindent 2 }}{{ end }}
  {{- if not .Values.persistence.enabled }}
  - name: data
    emptyDir: {}
  {{- end }}
{{- end }}

{{/* A pod with another checksum will be replaced. */}}
{{- define "cairn.memberChecksum" -}}
{{ list (include "cairn.member" . | fromYaml) (include "cairn.podLabels" (list . "")) .Values.podAnnotations | toJson | sha256sum | trunc 16 }}
{{- end }}
