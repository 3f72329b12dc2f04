# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# The procedures of docs/operate/helm-recovery.md.
: "${here:?}" "${selector:?}"

member_id() {
  etcdctl member list | grep " $1," | cut -d , -f 1
}

lose_all_volumes() {
  add_volumes 3
  kubectl delete pvc --selector "$selector" --wait=false
  kubectl delete pods --selector "$selector"
}

await_refusal() {
  await 'a refusal' prints "$1" field pod/cairn-0 '.status.containerStatuses[0].lastState.terminated.message'
  equal 'the readiness of the pods' 'false false false' "$(field pods '.status.containerStatuses[0].ready')"
}

replace_first_volume() {
  local before after
  before=$(member_id cairn-0)
  add_volumes 1
  start_writes
  manual helm-recovery 'One volume is lost'
  await_members 3
  after=$(member_id cairn-0)
  [[ $after != "$before" ]] || fail 'the member has kept its id'
  stop_writes_without_outage
}

scenario_claim() {
  need_release
  replace_first_volume
}

# No client writes during the loss, because the procedure may lose the last writes.
scenario_majority() {
  need_release
  add_volumes 2
  start_writes
  stop_writes
  manual helm-recovery 'The majority is lost' 1
  manual helm-recovery 'The majority is lost' 2
  await_members 3
  start_writes
  stop_writes
}

scenario_restore() {
  local moment commands
  need_release
  start_writes
  stop_writes
  rm intact
  lose_all_volumes
  await_refusal 'the archive has the timelines'
  manual helm-recovery 'All volumes are lost'
  await_members 3
  require_all_writes

  # The values stay in place.
  replace_first_volume
  moment=$(guest date --utc '+%F %T.%3N UTC')
  kubectl create job verify --from cronjob/cairn-verify
  kubectl wait job/verify --for condition=Complete --timeout 20m

  etcdctl put unwanted 1
  add_volumes 3
  manual helm-recovery 'Turn the store back' 1
  commands=$(block helm-recovery 'Turn the store back' 2)
  eval "${commands/2026-12-26 14:05 UTC/$moment}"
  await_members 3
  require_all_writes
  prints '"Count" : 0' etcdctl get unwanted --write-out fields

  lose_all_volumes
  await_refusal 'has already run with this restore option'
}

former_etcdctl() {
  guest etcdctl --endpoints etcd.default.svc.cluster.local:2379 --command-timeout 20s "$@"
}

upload_backup_of_etcd() {
  start_afresh
  load_other_images
  kubectl apply --filename "$here/etcd.yaml"
  await etcd former_etcdctl put early 1
  former_etcdctl snapshot save etcd.db
  guest cat etcd.db >backup.db
  manual helm-recovery 'Start from a file' 1
}

scenario_file() {
  upload_backup_of_etcd
  manual helm-recovery 'Start from a file' 2
  manual helm-recovery 'Start from a file' 3
  await_members 3
  prints '"revision":10{8}[0-9],.*"count":1' etcdctl get early --write-out json
}

scenario_move() {
  local keys
  upload_backup_of_etcd
  # follow tells the copy by its shorter log, so etcd needs more entries than the growth of the release adds.
  for _ in {1..40}; do
    former_etcdctl put later 2 >/dev/null
  done
  manual helm-recovery 'Move from another chart' 1
  manual helm-recovery 'Start from a file' 3
  await_members 3
  former_etcdctl put last 3
  await 'the last key' prints last etcdctl get last
  keys=$(former_etcdctl get --prefix '' --write-out json | jq .kvs)

  manual helm-recovery 'Move from another chart' 2
  await 'the switch' prints '^Switched' kubectl logs switch
  kubectl delete pod etcd
  equal 'the keys and their revisions' "$keys" "$(etcdctl get --prefix '' --write-out json | jq .kvs)"
  manual helm-recovery 'Move from another chart' 3
  prints 'retention=1h' field statefulset/cairn '.spec.template.spec.containers[0].args'
}
