# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154 # The test that sources this file sets $sandbox.
#
# A node of a control plane as far as moving its store goes: a kubelet that runs the pods of the manifests in
# /etc/kubernetes/manifests, an API server that does nothing, and the list of running containers.

start_node() {
  mkdir -p /etc/kubernetes/manifests /etc/kubernetes/pki "$sandbox/running"
  cairnutl cert --dir /etc/kubernetes/pki/etcd server=10.0.0.1,127.0.0.1 peer=10.0.0.1,127.0.0.1 >/dev/null
  echo 'kind: Pod' >/etc/kubernetes/manifests/kube-apiserver.yaml
  cp "$sandbox/etcd.yaml" /etc/kubernetes/manifests/etcd.yaml
  kubelet &
}

kubelet() {
  while :; do
    for pod in etcd kube-apiserver; do
      manifest=/etc/kubernetes/manifests/$pod.yaml
      if [ ! -f "$manifest" ] && [ -f "$sandbox/running/$pod" ]; then
        pid=$(cat "$sandbox/running/$pod")
        kill "$pid"
        wait "$pid" || true
        rm "$sandbox/running/$pod"
      elif [ -f "$manifest" ] && [ ! -f "$sandbox/running/$pod" ] && [ "$(tail -n 1 "$manifest")" ]; then
        run "$pod" "$manifest" >>"$sandbox/$pod.log" 2>&1 &
        echo $! >"$sandbox/running/$pod"
      fi
    done
    command sleep 0.1
  done
}

run() {
  if [ "$1" = kube-apiserver ]; then
    exec sleep 600
  fi
  arguments=$(sed -n 's/^    - \(--.*\)/\1/p' "$2")
  if grep -q 'image: .*cairn' "$2"; then
    grep -q '^    runAsUser: 0$' "$2" || exit 1 # The keys belong to root.
    # shellcheck disable=SC2086 # Several arguments.
    exec env -i PATH="$PATH" cairn $arguments
  fi
  # What etcd 3.4 does not know.
  # shellcheck disable=SC2046 # Several arguments.
  exec env -i PATH="$PATH" etcd $(printf '%s\n' "$arguments" | grep -v -e --feature-gates -e --watch-progress)
}

crictl() {
  name=${4#^}
  cat "$sandbox/running/${name%'$'}" 2>/dev/null || true
}

sleep() {
  command sleep 0.1
}

# In etcd 3.4 it is a part of etcdctl.
etcdutl() {
  etcdctl "$@"
}

# Waits until the store answers, and says which one it is.
served_by() {
  until etcdctl endpoint health >/dev/null 2>&1; do sleep; done
  if [ "$1" = cairn ]; then
    [ -e /var/lib/etcd/member/FORMAT ]
  else
    [ -e /var/lib/etcd/member/snap/db ]
  fi
}

probes_pass() {
  # shellcheck disable=SC2013 # A path is one word.
  for path in $(sed -n 's/^        path: //p' /etc/kubernetes/manifests/etcd.yaml); do
    curl --fail --silent "http://127.0.0.1:2381$path" >/dev/null
  done
}
