{{- /* Refuses values that contradict each other. values.schema.json checks each value alone. */}}
{{- $name := include "cairn.name" . }}
{{- /* A CronJob's name has at most 52 characters. A truncated name could claim the volumes of another release. */}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) }}
{{- fail (printf "the name '%s' must begin with a letter, and have at most 45 lowercase letters, digits and hyphens; change the release name or nameOverride" $name) }}
{{- end }}

{{- /* An alias cannot change the name by itself, because released stores under one alias would lose their volumes. */}}
{{- /* All charts of a release share the mapping .Release, so it can collect what each one occupies. */}}
{{- $occupied := dict "nameOverride" $name "archive.claim" .Values.archive.claim }}
{{- with .Values.archive.url }}
{{- $_ := set $occupied "archive.url" (print (trimSuffix "/" .) " " $.Values.archive.s3.endpoint) }}
{{- end }}
{{- with .Values.postgres.url }}
{{- /* Another user or other parameters still reach the same database. */}}
{{- $database := regexReplaceAll "^[a-z]+://(?:[^/@]*@)?([^/]+?)(?::5432)?(/[^?]+).*" . "$1$2" }}
{{- $_ := set $occupied "postgres.schema" (print $database " " $.Values.postgres.schema) }}
{{- end }}
{{- range $value, $place := $occupied }}
{{- $key := print "cairn.io/" $value "=" $place }}
{{- if and $place (hasKey $.Release $key) }}
{{- fail (printf "the stores '%s' and '%s' would both use '%s'; give the new one its own %s" (get $.Release $key) $.Chart.Name (trim $place) $value) }}
{{- end }}
{{- $_ := set $.Release $key $.Chart.Name }}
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
{{- if not (or .tls.plaintextClients .tls.clientCertAuth (dig "users" "root" "password-file" "" .auth)) }}
{{- fail "with tls.clientCertAuth=false, auth.users needs the user root with a password-file" }}
{{- end }}
{{- if and (or .auth.users .auth.roles .auth.passwordSecret) (not (dig "users" "root" "" .auth)) }}
{{- fail "auth.users needs the user root" }}
{{- end }}
{{- if and .tls.plaintextClients (dig "users" "root" "no-password" false .auth) }}
{{- fail "with tls.plaintextClients=true, root cannot present a certificate; give it a password-file" }}
{{- end }}
{{- if regexMatch ":[^/]*$" .image.repository }}
{{- fail "image.repository ends with a tag or a digest; move that to image.tag or image.digest" }}
{{- end }}
{{- if and (.service).nodePort (not (has .service.type (list "NodePort" "LoadBalancer"))) }}
{{- fail "service.nodePort needs service.type=NodePort or LoadBalancer" }}
{{- end }}
{{- if and (.service).loadBalancerSourceRanges (ne (toString .service.type) "LoadBalancer") }}
{{- fail "service.loadBalancerSourceRanges restricts only service.type=LoadBalancer" }}
{{- end }}
{{- if hasKey (merge (dict) (.podLabels | default dict) (.commonLabels | default dict)) "app.kubernetes.io/name" }}
{{- fail "the label app.kubernetes.io/name selects the members; remove it from podLabels and commonLabels" }}
{{- end }}
{{- if and (eq .consensus "raft") (or (include "cairn.extraOptions" $ | fromYaml).ETCD_FORCE_NEW_CLUSTER (hasKey .podAnnotations "cairn.io/force-new-cluster")) }}
{{- fail "force-new-cluster in the values would make each member a cluster of its own; see 'The majority is lost' in docs/operate/helm-recovery.md" }}
{{- end }}
{{- end }}

{{- with ((.Values.resources).limits).memory }}
{{- $limit := include "cairn.mebibytes" . | int64 }}
{{- if lt $limit 384 }}
{{- fail "a member needs a resources.limits.memory of at least 384Mi" }}
{{- end }}
{{- if lt $limit (($.Values.resources.requests).memory | default 0 | include "cairn.mebibytes" | int64) }}
{{- fail "resources.requests.memory exceeds resources.limits.memory; set both" }}
{{- end }}
{{- /* The server's units are binary, with or without the i. */}}
{{- if and $.Values.memoryBudget (le $limit (print (trimSuffix "i" $.Values.memoryBudget) "i" | include "cairn.mebibytes" | int64)) }}
{{- fail (printf "memoryBudget=%s must be below resources.limits.memory; set memoryBudget='' for half of the limit" $.Values.memoryBudget) }}
{{- end }}
{{- end }}

{{- with .Values.restore }}
{{- $usable := get (dict "" list "archive" (list "revision" "time" "timeline" "bumpRevision" "raiseRevisionBy" "id") "file" (list "claim" "path" "skipHashCheck" "bumpRevision" "raiseRevisionBy" "id")) (.from | default "") }}
{{- range $key, $value := omit . "from" }}
{{- if and (include "cairn.text" $value) (ne (toString $value) "false") (not (has $key $usable)) }}
{{- fail (printf "restore.%s has no effect with restore.from='%s'" $key ($.Values.restore.from | default "")) }}
{{- end }}
{{- end }}
{{- if and .from (ne $.Values.consensus "raft") }}
{{- fail "restore.from needs consensus=raft; docs/operate/postgres-recovery.md shows how to restore a store in PostgreSQL" }}
{{- end }}
{{- if and (eq (toString .from) "archive") (not (or $.Values.archive.url $.Values.archive.claim)) }}
{{- fail "restore.from=archive needs archive.url or archive.claim" }}
{{- end }}
{{- if and (eq (toString .from) "file") (not (and .claim .path)) }}
{{- fail "restore.from=file needs restore.claim and restore.path" }}
{{- end }}
{{- if and (include "cairn.text" .bumpRevision) .raiseRevisionBy }}
{{- fail "restore.bumpRevision and restore.raiseRevisionBy are mutually exclusive" }}
{{- end }}
{{- if and .revision .time }}
{{- fail "set only one of restore.revision and restore.time" }}
{{- end }}
{{- end }}

{{- /* A member refuses to start with both the flag and the variable of an option. */}}
{{- $container := first (include "cairn.member" . | fromYaml).containers }}
{{- $variables := include "cairn.restore" . | fromYaml }}
{{- range $container.env }}
{{- $_ := set $variables .name true }}
{{- end }}
{{- range $container.args }}
{{- if hasKey $variables (include "cairn.variable" .) }}
{{- fail (printf "%s and %s are both set; remove the one in extraArgs or extraEnv, or empty the chart's value for it" (include "cairn.variable" .) (splitList "=" . | first)) }}
{{- end }}
{{- end }}
