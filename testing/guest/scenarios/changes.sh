# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Ordinary changes of a release, while a client writes.
: "${chart:?}"

install_previous() {
  start_afresh
  load_previous_release
  helm install cairn previous/distribution/helm/cairn --values values.yaml --set image.tag=previous
  await_members 3
}

require_upgraded() {
  kubectl rollout status statefulset/cairn
  prints '^(registry.example/cairn:0.1.0 ?){3}$' field pods '.spec.containers[0].image'
  prints '"--auto-compaction-retention=1h"' field pod/cairn-0 '.spec.containers[0].args'
}

# The pod stays sick until it is replaced.
make_sick() {
  kubectl set image "pod/$1" cairn=registry.example/missing:1
  kubectl wait statefulset/cairn --for 'jsonpath={.status.availableReplicas}=2' --timeout 20m
  kubectl wait "pod/$1" --for condition=Ready=false --timeout 20m
}

scenario_upgrade() {
  install_previous
  start_writes
  manual helm Upgrade
  require_upgraded
  stop_writes_without_outage
}

scenario_sick_upgrade() {
  install_previous
  start_writes
  make_sick cairn-0
  refused 'while cairn-0 is not ready' helm upgrade cairn "$chart" --values values.yaml
  # This is the request that a drain sends.
  refused 'disruption budget' kubectl create --raw /api/v1/namespaces/default/pods/cairn-1/eviction --filename - \
    <<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "cairn-1"}}'
  manual helm 'Upgrade with a sick pod'
  require_upgraded
  stop_writes_without_outage
}

scenario_resize() {
  local pods revision
  need_release
  add_volumes 2
  pods=$(field pods .metadata.uid)
  revision=$(helm status cairn --output json | jq .version)
  start_writes
  manual helm Grow
  await_members 5
  refused 'rollback-check' helm rollback cairn "$revision" --timeout 20m
  prints 'the cluster has 5 members' kubectl logs job/cairn-rollback-check
  manual helm 'Roll back' 1
  manual helm 'Roll back' 2
  manual helm Shrink
  await_members 3
  equal 'the pods after scaling' "$pods" "$(field pods .metadata.uid)"

  # Wrong values stop at the first pod, and a rollback mends that one.
  helm upgrade cairn "$chart" --reuse-values --set image.tag=missing
  await 'the wrong image' prints missing field pod/cairn-2 '.spec.containers[0].image'
  helm rollback cairn --timeout 20m
  await_members 3
  stop_writes_without_outage
}

# What Argo CD would apply, or a rollback without the check.
scenario_unchecked() {
  need_release
  start_writes
  kubectl scale statefulset/cairn --replicas 1
  await 'the loss of the majority' prints '^false$' field pods '.status.containerStatuses[0].ready'
  kubectl scale statefulset/cairn --replicas 3
  await_members 3
  stop_writes
}

scenario_volumes() {
  local pods
  need_release
  pods=$(field pods .metadata.uid)
  start_writes
  refused 'Larger volumes' helm upgrade cairn "$chart" --reuse-values --set persistence.size=20Gi
  manual helm 'Larger volumes'
  kubectl rollout status statefulset/cairn
  equal 'the pods of the new StatefulSet' "$pods" "$(field pods .metadata.uid)"
  equal 'the size of a claim' 20Gi "$(field pvc/data-cairn-2 .spec.resources.requests.storage)"
  stop_writes_without_outage
}

# The limit is the lowest that the chart accepts.
scenario_flood() {
  local address pod
  start_afresh
  helm install cairn "$chart" --values values.yaml --set resources.limits.memory=384Mi,tls.plaintextClients=true
  await_members 3
  start_writes
  for address in $(field pods .status.podIP); do
    prints ' (429|503|000)$' guest ./flood "$address"
  done
  await_members 3
  stop_writes
  equal 'the restarts of the members' '0 0 0' "$(field pods '.status.containerStatuses[0].restartCount')"
  for pod in cairn-{0..2}; do
    prints "of $((384 << 20))$" kubectl exec "$pod" -- \
      sh -c "cd /sys/fs/cgroup && read -r peak <memory.peak && read -r max <memory.max && echo $pod has used \$peak of \$max"
  done
}
