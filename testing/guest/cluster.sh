# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Makes the guest a Kubernetes cluster of one node, whose store is Cairn.
: "${here:?}" "${source:?}" "${distribution:?}"

# The images only copy files, so the host starts no container.
buildah() {
  command buildah --storage-driver=vfs --root="$PWD/images" --runroot="$PWD/images/run" "$@"
}

# Builds an image from the files of Debian's packages: from_packages NAME INSTRUCTION PACKAGE...
from_packages() {
  local package
  mkdir -p "images/$1/files"
  (cd "images/$1" && apt-get -qq -o APT::Sandbox::User=root download "${@:3}")
  for package in "images/$1"/*.deb; do
    dpkg-deb --extract "$package" "images/$1/files"
  done
  printf '%s\n' 'FROM scratch' 'COPY files /' "$2" >"images/$1/Containerfile"
  buildah build --quiet --isolation=chroot --tag "$1" "images/$1"
}

# send_image NAME REFERENCE
send_image() {
  buildah push --quiet --disable-compression "$1" "oci-archive:images/archive:$2"
  guest ctr --namespace k8s.io images import - <images/archive
  rm -r images
}

# Builds the Containerfile of a distribution: send_cairn DIRECTORY TAG
# Like the distroless image, its base has libraries but no programs.
send_cairn() {
  from_packages libraries '' base-files libc6 libgcc-s1 libstdc++6 netbase zlib1g
  from_packages shell 'COPY files/bin/dash /usr/bin/dash' dash
  buildah build --quiet --isolation=chroot --pull-never --tag cairn --build-arg BASE=localhost/libraries \
    --build-arg SHELL_BASE=localhost/shell --file "$1/share/container/Containerfile" "$1"
  send_image cairn "registry.example/cairn:$2"
}

# Provides the previous release's source in the directory 'previous', and its image with that tag.
load_previous_release() {
  [[ ! -f loaded-previous ]] || return 0
  local commit
  commit=$(sed -n 's/^R[0-9]* //p' "$source/support/environment/src/main/resources/io/cairn/environment/releases.txt")
  mkdir -p previous
  git -C "$source" archive "$commit" | tar -x -C previous
  [[ -n ${PREVIOUS:-} ]] || (cd previous && mvn -B --quiet -Pquick -Dcairn.archive=directory -pl distribution -am package)
  send_cairn "${PREVIOUS:-previous/distribution/target/cairn}" previous
  touch loaded-previous
}

load_other_images() {
  [[ ! -f loaded-others ]] || return 0
  from_packages etcd '' etcd-server libc6
  send_image etcd registry.example/etcd:3.4
  from_packages busybox "$(printf 'COPY files/bin/busybox /bin/%s\n' sleep tar test)" busybox-static
  send_image busybox docker.io/library/busybox:1
  touch loaded-others
}

start_cluster() {
  if [[ $distribution/SHA256SUMS -nt loaded ]]; then
    send_cairn "$distribution" 0.1.0
    touch loaded
  fi
  [[ ! -f kubeconfig ]] || return 0
  from_packages sandbox 'ENTRYPOINT ["catatonit", "-P"]' catatonit libc6
  send_image sandbox registry.example/sandbox:1
  guest ctr --namespace k8s.io images tag --force registry.example/sandbox:1 \
    registry.example/kube-{apiserver,controller-manager,scheduler}:v1.34.0
  block kubernetes 'In place of etcd' | grep -v '^kubeadm init' | guest sh -e
  # The guest's clock falls behind. It leaps ahead once the API server has its certificate, so that the host accepts
  # this certificate, and the guest accepts those that Helm generates.
  guest kubeadm init phase certs all --config /etc/kubeadm.yaml
  guest date --set tomorrow
  guest kubeadm init --config /etc/kubeadm.yaml --skip-phases addon,show-join-command --skip-token-print
  guest systemd-run --unit coredns coredns -conf /etc/coredns.conf
  guest systemd-run --unit kube-proxy kube-proxy --kubeconfig /etc/kubernetes/admin.conf
  guest cat /etc/kubernetes/admin.conf | install -m 600 /dev/stdin kubeconfig
  kubectl config set-cluster kubernetes --server "https://$(<address):26443" --tls-server-name kubernetes
  kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
  kubectl create --filename "$here/storage-class.yaml"
}

# Adds empty volumes, each for one claim. They belong to root, so a member can write only if fsGroup works.
add_volumes() {
  local count
  for ((count = 0; count < $1; count++)); do
    kubectl create --validate=false --filename - <<END
apiVersion: v1
kind: PersistentVolume
metadata: {generateName: local-}
spec:
  local: {path: $(guest mktemp -d /srv/volume.XXXXXX </dev/null)}
  storageClassName: directory
  accessModes: [ReadWriteMany, ReadWriteOnce]
  capacity: {storage: 100Gi}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [guest]}]
END
  done
}
