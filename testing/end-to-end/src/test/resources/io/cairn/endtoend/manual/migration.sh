# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
#
# The operator's terminals during a migration, and clients of the API server that run throughout.

maps=/api/v1/namespaces/kube-public/configmaps

in_terminal() {
  terminal=$(mktemp -p .)
  "$@" >"$terminal" 2>&1 &
  tool=$!
}

await_line() {
  until grep -q "$1" "$terminal"; do
    kill -0 "$tool" || { cat "$terminal" && exit 1; }
    sleep 1
  done
  cat "$terminal"
}

await_exit() {
  wait "$tool" || { cat "$terminal" && exit 1; }
  cat "$terminal" # await_line may have seen only a part of its line.
}

# One client creates objects. The other watches them with a single request, which it never repeats.
start_clients() {
  api "$maps?watch=true" --no-buffer >watch.json &
  watcher=$!
  : >acknowledged
  number=0
  until [ -f stop ]; do
    number=$((number + 1))
    if create "$maps?timeout=2s" "map-$number" '' 2>>failures.log; then
      versions . <response.json >>acknowledged
    fi
    sleep 1
  done &
  writer=$!
}

await_writes() {
  wanted=$(($(wc -l <acknowledged) + 3))
  until [ "$(wc -l <acknowledged)" -ge "$wanted" ]; do sleep 1; done
}

stop_clients() {
  touch stop
  wait "$writer"
  create "$maps" last ''
  until grep -q '"name":"last".*}}$' watch.json; do
    kill -0 "$watcher" || { tail -n 1 watch.json && exit 1; }
    sleep 1
  done
  versions .object <watch.json >watched
  api "$maps" | versions '.items[]' >listed
}

versions() {
  jq -r "$1"' | .metadata | .name + " " + .resourceVersion'
}

print_objects() {
  each_kind print_list ''
  print_list /api/v1/namespaces
}

print_list() {
  api "$1" | jq -c '.items[]'
}
