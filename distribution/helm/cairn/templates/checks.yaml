{{- /* Refuses values that contradict each other or the existing volumes. values.schema.json checks each value alone. */}}
{{- $name := include "cairn.name" . }}
{{- /* A CronJob's name has at most 52 characters. A truncated name could claim the volumes of another release. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) }}
{{- fail (printf "the name '%s' must begin with a letter, and have no dots and at most 45 characters; choose another release name" $name) }}
{{- end }}

{{- with .Values }}
{{- if ne (eq .consensus "raft") (empty .postgres.url) }}
{{- fail "consensus=postgres and postgres.url must be set together" }}
{{- end }}
{{- if regexMatch "://[^/@]*:[^/]*@|password *=" .postgres.url }}
{{- fail "postgres.url is visible in the pod's arguments; move its password to postgres.passwordSecret" }}
{{- end }}
{{- if and (eq .consensus "raft") (not .persistence.enabled) }}
{{- fail "Raft keeps the only copies of the data in the volumes; set persistence.enabled=true" }}
{{- end }}
{{- if eq (eq .tls.source "secret") (empty .tls.secret.name) }}
{{- fail "tls.source=secret and tls.secret.name must be set together" }}
{{- end }}
{{- if and .tls.issuerRef (ne .tls.source "cert-manager") }}
{{- fail "tls.issuerRef has no effect without tls.source=cert-manager" }}
{{- end }}
{{- if and .archive.url .archive.claim }}
{{- fail "set only one of archive.url and archive.claim" }}
{{- end }}
{{- if and (or .archive.keySecret .archive.s3.endpoint .archive.s3.credentialsSecret) (not (or .archive.url .archive.claim)) }}
{{- fail "nothing is archived without archive.url or archive.claim" }}
{{- end }}
{{- if not (or .tls.clientCertAuth (dig "users" "root" "password-file" "" .auth)) }}
{{- fail "with tls.clientCertAuth=false, auth.users needs the user root with a password-file" }}
{{- end }}
{{- if and (or .auth.users .auth.roles .auth.passwordSecret) (not (dig "users" "root" "" .auth)) }}
{{- fail "auth.users needs the user root" }}
{{- end }}
{{- end }}

{{- /* Each volume may belong to a voter. Without those voters, the others could lack a majority or create a second cluster. */}}
{{- if eq .Values.consensus "raft" }}
{{- range untilStep (int .Values.replicas) 9 1 }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-%d" $name .) }}
{{- if and $claim (not $claim.metadata.deletionTimestamp) }}
{{- fail (printf "replicas=%v leaves out the member with the volume %s. Raise replicas, or run 'etcdctl member remove' for that member and then 'kubectl delete pvc --wait=false %[2]s'" $.Values.replicas $claim.metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
