# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
#
# A real API server of Kubernetes, and requests to it.

api_address=10.0.0.9:2381
openssl genrsa -out accounts.key 2048
echo 'secret,admin,admin,system:masters' >tokens.csv

start_api_server() {
  kube-apiserver "$@" --bind-address=10.0.0.9 --secure-port="${api_address#*:}" --advertise-address=10.0.0.9 \
    --cert-dir=certificates --token-auth-file=tokens.csv \
    --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=accounts.key \
    --service-account-signing-key-file=accounts.key --endpoint-reconciler-type=none >>api-server.log 2>&1 &
  api_server=$!
  until api /readyz >ready.log 2>&1 && api /api/v1/namespaces/default >ready.log 2>&1; do
    kill -0 "$api_server" || { tail api-server.log && exit 1; }
    command sleep 0.3
  done
}

stop_api_server() {
  kill -KILL "$api_server"
  wait "$api_server" || true
}

api() {
  path=$1
  shift
  curl --silent --show-error --fail --insecure -H 'Authorization: Bearer secret' -H 'Content-Type: application/json' "$@" \
    "https://$api_address$path"
}

# Runs a request on each kind of object.
each_kind() {
  "$1" /api/v1/namespaces/default/configmaps "$2" ''
  "$1" /api/v1/namespaces/default/events "$2" ', "involvedObject": {"namespace": "default"}'
  "$1" /apis/coordination.k8s.io/v1/namespaces/default/leases "$2" ''
}

create() {
  api "$1" --data "{\"metadata\": {\"name\": \"$2\"}$3}" >response.json
}

read_back() {
  api "$1/$2" >response.json
}

# Prints the keys of the test's objects in the store of a machine.
print_keys() {
  etcdctl --endpoints "10.0.0.$1:2379" get /registry/ --prefix --keys-only | sed -n "s|^/registry/.*/default/test-.*|key on m$1 &|p"
}
