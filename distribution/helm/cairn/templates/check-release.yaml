{{- /* Refuses a change that would harm the existing release. These checks find nothing under 'helm template' and Argo CD. */}}
{{- $name := include "cairn.name" . }}
{{- $namespace := .Release.Namespace }}

{{- /* Each volume may belong to a voter. Without those voters, the others could lack a majority or create a second cluster. */}}
{{- if eq .Values.consensus "raft" }}
{{- range untilStep (int .Values.replicas) 9 1 }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" $namespace (printf "data-%s-%d" $name .) }}
{{- if and $claim (not $claim.metadata.deletionTimestamp) }}
{{- fail (printf "replicas=%v leaves out the member with the volume %s. Raise replicas, or run 'etcdctl member remove' for that member and then 'kubectl delete pvc --wait=false %[2]s'" $.Values.replicas $claim.metadata.name) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The checksum of each pod that is ready. */}}
{{- $ready := dict }}
{{- range until (int .Values.replicas) }}
{{- $pod := lookup "v1" "Pod" $namespace (printf "%s-%d" $name .) }}
{{- range dig "status" "conditions" list $pod }}
{{- if and (eq .type "Ready") (eq .status "True") (not $pod.metadata.deletionTimestamp) }}
{{- $_ := set $ready $pod.metadata.name (dig "annotations" "checksum/pod" "" $pod.metadata) }}
{{- end }}
{{- end }}
{{- end }}

{{- /*
Kubernetes replaces a pod as soon as all pods with higher numbers are ready, whatever the state of the lower ones (decision 047).
RolloutCheck applies the same rule to a rollback.
*/}}
{{- if ne (lookup "apps/v1" "StatefulSet" $namespace $name | dig "spec" "updateStrategy" "type" "") "OnDelete" }}
{{- $needed := eq .Values.consensus "raft" | ternary (div .Values.replicas 2 | add1) 1 }}
{{- $checksum := include "cairn.memberChecksum" . }}
{{- $down := list }}
{{- range until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $name . }}
{{- if not (hasKey $ready $pod) }}
{{- $down = append $down $pod }}
{{- else if and $down (ne (get $ready $pod) $checksum) (le (sub $.Values.replicas (len $down)) $needed) }}
{{- fail (printf "this upgrade would stop %s while %s is not ready, which leaves too few members to serve. Wait, or update the sick pod first; see 'Upgrade with a sick pod' in docs/operate/helm.md" $pod (join ", " $down)) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* A restore that does not run at once would surprise the operator after a later loss of the volumes. */}}
{{- $before := dig "data" dict (lookup "v1" "ConfigMap" $namespace (print $name "-first-start")) }}
{{- range $variable, $value := include "cairn.restore" . | fromYaml }}
{{- if and $ready (ne $value (get $before $variable)) }}
{{- fail "a restore never replaces the data of a release that serves; see 'Turn the store back' in docs/operate/helm-recovery.md" }}
{{- end }}
{{- end }}

{{- with (.Values.restore).claim }}
{{- $modes := dig "spec" "accessModes" list (lookup "v1" "PersistentVolumeClaim" $namespace .) }}
{{- if and $modes (not (has "ReadWriteMany" $modes)) (gt (int $.Values.replicas) 1) }}
{{- fail (printf "restore.claim=%s is not ReadWriteMany, so only one pod can mount it. Restore with replicas=1, and then raise replicas with --set restore=null" .) }}
{{- end }}
{{- end }}

{{- if and .Values.persistence.enabled (include "cairn.exists" .) }}
{{- $remembered := include "cairn.remembered" . | fromYaml }}
{{- range $key := list "backend" "consensus" }}
{{- $former := get $remembered (print "cairn.io/" $key) }}
{{- if and $former (ne $former (get $.Values $key)) }}
{{- fail (printf "the volumes were written with %s=%s; keep that value, or restore a backup into a new release" $key $former) }}
{{- end }}
{{- end }}
{{- end }}

{{- with include "cairn.existingClaim" . | fromYaml }}
{{- $wanted := include "cairn.claim" $ | fromYaml }}
{{- if ne (include "cairn.mebibytes" .resources.requests.storage) (include "cairn.mebibytes" $.Values.persistence.size) }}
{{- fail (printf "persistence.size is %s, and Kubernetes cannot change it in a StatefulSet; see 'Larger volumes' in docs/operate/helm.md" .resources.requests.storage) }}
{{- end }}
{{- if ne (toString .storageClassName) (toString $wanted.storageClassName) }}
{{- fail "Kubernetes cannot change persistence.storageClass in a StatefulSet; see 'Larger volumes' in docs/operate/helm.md" }}
{{- end }}
{{- end }}
