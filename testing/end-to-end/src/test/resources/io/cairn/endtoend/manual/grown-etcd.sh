# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh disable=SC2154 # The test that sources this file sets $sandbox.
#
# An etcd with a past: it has grown by 'member add', and has mutual TLS, users and separate log directories.

certs=$sandbox/certs
all=https://10.0.0.1:2379,https://10.0.0.2:2379,https://10.0.0.3:2379

# Adds the options that the manual asks for.
cairnutl() {
  if [ "$1" = follow ]; then
    for side in from to; do
      set -- "$@" "--$side-cacert=$certs/ca.crt" "--$side-cert=$certs/mover.crt" "--$side-key=$certs/mover.key" \
        "--$side-user=root" "--$side-password-file=password"
    done
  fi
  # shellcheck disable=SC2016 # The inner shell records its own process ID.
  sh -c 'echo $$ >last-tool; exec cairnutl "$@"' - "$@"
}

interrupt_tool() {
  kill "$(cat last-tool)"
  wait "$tool" || :
}

ctl() {
  etcdctl --endpoints "$all" "$@"
}

grow_etcd() {
  cairnutl cert --dir "$certs" --client=mover member=10.0.0.1,10.0.0.2,10.0.0.3,127.0.0.1
  export ETCDCTL_CACERT="$certs/ca.crt" ETCDCTL_CERT="$certs/mover.crt" ETCDCTL_KEY="$certs/mover.key"
  export ETCDCTL_DIAL_TIMEOUT=20s ETCDCTL_COMMAND_TIMEOUT=30s
  known='' state=new
  for number in 1 2 3; do
    machine=m$number
    peer=https://10.0.0.$number:2380
    [ $state = new ] || until ctl member add $machine --peer-urls $peer; do sleep; done
    known=${known:+$known,}$machine=$peer
    cat >"$sandbox/$machine/options-etcd" <<OPTIONS
ETCD_NAME=$machine
ETCD_WAL_DIR=$sandbox/$machine/etcd-wal
ETCD_LISTEN_CLIENT_URLS=https://10.0.0.$number:2379
ETCD_ADVERTISE_CLIENT_URLS=https://10.0.0.$number:2379
ETCD_LISTEN_METRICS_URLS=http://10.0.0.$number:2381
ETCD_LISTEN_PEER_URLS=$peer
ETCD_INITIAL_ADVERTISE_PEER_URLS=$peer
ETCD_INITIAL_CLUSTER=$known
ETCD_INITIAL_CLUSTER_STATE=$state
ETCD_AUTO_COMPACTION_RETENTION=1
ETCD_BCRYPT_COST=4
ETCD_MAX_TXN_OPS=1000
OPTIONS
    for kind in ETCD ETCD_PEER; do
      printf "${kind}_%s\n" "CERT_FILE=$certs/member.crt" "KEY_FILE=$certs/member.key" "TRUSTED_CA_FILE=$certs/ca.crt" CLIENT_CERT_AUTH=true
    done >>"$sandbox/$machine/options-etcd"
    systemctl enable --now etcd
    until etcdctl --endpoints https://10.0.0.$number:2379 endpoint health; do sleep; done
    state=existing
  done
  echo secret >password
  ctl user add root:secret
  ctl auth enable
  export ETCDCTL_USER=root:secret
}

# Creates $2 thousand keys under the prefix $1.
fill() {
  for thousand in $(seq "$2"); do
    until { echo && seq -f "put $1/$thousand/%032g value" 1000 && echo && echo; } | ctl txn >/dev/null; do sleep; done
  done
}

erase() {
  until ctl del --prefix "$1/"; do sleep; done
}

# Writes the key $1 as soon as all members serve.
note() {
  until ctl endpoint health && ctl put "$1" written; do sleep; done
}
