{{- $name := include "cairn.name" . }}
{{- $tls := eq .Values.tls.source "secret" | ternary .Values.tls.secret (dict "name" (print $name "-tls") "certificate" "tls.crt" "key" "tls.key") -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{ include "cairn.label" . }}
spec:
  serviceName: {{ $name }}
  replicas: {{ .Values.replicas }}
  # Start the pods in parallel, because bootstrapping a cluster needs all initial members.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{ include "cairn.label" . }}
  template:
    metadata:
      labels:
        {{ include "cairn.label" . }}
      annotations:
        {{- merge (dict) .Values.podAnnotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "2381") | toYaml | nindent 8 }}
    spec:
      {{- include "cairn.pod" . | nindent 6 }}
      # Spread the members, so that a node failure affects only a minority.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: {{ .Values.spread.topologyKey }}
          {{- if .Values.spread.required }}
          # Without this, two members share a node if there are fewer nodes than replicas.
          minDomains: {{ min 3 .Values.replicas }}
          whenUnsatisfiable: DoNotSchedule
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector:
            matchLabels:
              {{ include "cairn.label" . }}
      containers:
        - name: cairn
          {{- include "cairn.container" . | nindent 10 }}
          args:
            - --name=$(POD_NAME)
            - --data-dir=/var/lib/cairn/data
            - --backend={{ .Values.backend }}
            - --listen-client-urls=https://0.0.0.0:2379
            - --advertise-client-urls=https://$(POD_NAME).{{ $name }}.$(NAMESPACE).svc:2379
            - --listen-peer-urls=https://0.0.0.0:2380
            - --initial-advertise-peer-urls=https://$(POD_NAME).{{ $name }}.$(NAMESPACE).svc:2380
            {{- if eq .Values.consensus "raft" }}
            {{- $members := list }}
            {{- range until (int .Values.replicas) }}
            {{- $members = append $members (printf "%s-%d=https://%[1]s-%[2]d.%[1]s.$(NAMESPACE).svc:2380" $name .) }}
            {{- end }}
            - --initial-cluster={{ join "," $members }}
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
            - --cert-file=/etc/cairn/tls/{{ $tls.certificate }}
            - --key-file=/etc/cairn/tls/{{ $tls.key }}
            {{- if .Values.tls.clientCertAuth }}
            - --trusted-ca-file=/etc/cairn/tls/ca.crt
            - --client-cert-auth=true
            {{- end }}
            - --peer-cert-file=/etc/cairn/tls/{{ $tls.certificate }}
            - --peer-key-file=/etc/cairn/tls/{{ $tls.key }}
            - --peer-trusted-ca-file=/etc/cairn/tls/ca.crt
            - --peer-client-cert-auth=true
            {{- if ne .Values.tls.source "secret" }}
            # The same CA signs the certificates of clients, which must not pass as members.
            - --peer-cert-allowed-hostname={{ $name }}-0.{{ $name }}.$(NAMESPACE).svc
            {{- end }}
            {{- if .Values.auth.users }}
            - --initial-users-file=/etc/cairn/users/users.yaml
            {{- end }}
            {{- range .Values.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: ETCD_MEMORY_BUDGET
              value: {{ .Values.memoryBudget }}
            {{- with include "cairn.env" . }}{{ trim . | nindent 12 }}{{ end }}
          ports:
            - name: client
              containerPort: 2379
            - name: peer
              containerPort: 2380
            - name: metrics
              containerPort: 2381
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
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/cairn}
            - {name: tls, mountPath: /etc/cairn/tls, readOnly: true}
            {{- if .Values.postgres.passwordSecret }}
            - {name: postgres, mountPath: /etc/cairn/postgres, readOnly: true}
            {{- end }}
            {{- if .Values.auth.users }}
            - {name: users, mountPath: /etc/cairn/users, readOnly: true}
            {{- end }}
            {{- with include "cairn.volumeMounts" . }}{{ trim . | nindent 12 }}{{ end }}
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
        {{- with include "cairn.volumes" . }}{{ trim . | nindent 8 }}{{ end }}
  {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
  {{- else }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  {{- end }}
