# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# Builds, boots and stops the virtual machine. Its files are in the working directory.
: "${here:?}"

install_tools() {
  local packages=(buildah e2fsprogs jq mmdebstrap openssh-client qemu-system-x86 qemu-utils systemd)
  if ! dpkg --status "${packages[@]}" &>/dev/null; then
    apt-get -qq update
    DEBIAN_FRONTEND=noninteractive apt-get -qq --yes install --no-install-recommends "${packages[@]}" >/dev/null
  fi
  [[ -x programs/bin/kubelet ]] || micromamba create --quiet --yes --prefix "$PWD/programs" --channel conda-forge \
    coredns kubernetes-{client,node,server}=1.34 kubernetes-helm=4.2
}

make_disk() {
  local packages=(conntrack containerd containernetworking-plugins curl dbus etcd-client iproute2 iptables
    linux-image-cloud-amd64 openssh-server procps runc systemd-sysv tiny-initramfs udev)
  local sources
  # shellcheck disable=SC2016 # apt fills in these fields.
  sources=$(apt-get indextargets --format 'deb $(REPO_URI) bookworm main' 'Label: Debian' 'Codename: bookworm' | sort -u)
  rm -rf tree id id.pub
  # shellcheck disable=SC2016 # The hook's shell expands these words.
  mmdebstrap --quiet --mode=unshare --variant=apt --include="${packages[*]}" --dpkgopt=force-unsafe-io \
    --chrooted-customize-hook='mktirfs -o /boot/initrd -m no -M no --include-modules=virtio_blk,virtio_pci $(ls /lib/modules)' \
    bookworm tree "$sources"
  cp -R "$here/files/." tree
  cp programs/bin/{coredns,kubeadm,kubelet,kube-apiserver,kube-controller-manager,kube-proxy,kube-scheduler} tree/usr/local/bin
  ssh-keygen -q -t ed25519 -N '' -f id
  install -D id.pub tree/root/.ssh/authorized_keys
  echo guest >tree/etc/hostname
  echo '127.0.0.1 localhost guest' >tree/etc/hosts
  echo 'nameserver 10.0.2.15' >tree/etc/resolv.conf
  systemctl --quiet --root=tree enable systemd-networkd
  rm -r tree/etc/systemd/system/timers.target.wants
  cp tree/boot/vmlinuz-* vmlinuz
  cp tree/boot/initrd initrd
  mkfs.ext4 -q -F -d tree disk.new 20G
  rm -r tree
  mv disk.new disk
}

# The guest's clock counts instructions (-icount), so that a slow host does not make probes and elections time out.
# The processor has AES instructions, as servers do, because members encrypt all their messages.
boot() {
  rm -f intact known_hosts kubeconfig loaded*
  [[ -f disk ]] || make_disk
  qemu-img create -q -f qcow2 -b disk -F raw changes.qcow2
  # An address of its own leaves the ports free, and keeps the machines of two checkouts apart.
  local address=127.62.$((RANDOM % 250 + 1)).$((RANDOM % 250 + 1))
  echo "$address" >address
  qemu-system-x86_64 -daemonize -pidfile "$PWD/pid" -nodefaults -display none -serial file:console.log \
    -monitor unix:monitor,server=on,wait=off -accel tcg -icount shift=0 -cpu Westmere -m 6G -rtc clock=vm \
    -drive file=changes.qcow2,if=virtio,cache=unsafe -device virtio-rng-pci \
    -nic "user,model=virtio-net-pci,restrict=on,hostfwd=tcp:$address:20022-:22,hostfwd=tcp:$address:26443-:6443" \
    -kernel vmlinuz -initrd initrd \
    -append 'console=ttyS0 cryptomgr.notests mitigations=off net.ifnames=0 quiet root=/dev/vda rw tsc=reliable'
  await 'a login' guest true
}

is_booted() {
  [[ -f pid ]] && grep -qs changes.qcow2 "/proc/$(<pid)/cmdline"
}

power_off() {
  ! is_booted || kill "$(<pid)"
  rm -f changes.qcow2
}

# Runs a command in the guest. Each argument stays one word.
guest() {
  ssh -q -F none -i id -p 20022 -o BatchMode=yes -o ConnectTimeout=60 -o KexAlgorithms=curve25519-sha256 \
    -o UserKnownHostsFile=known_hosts -o StrictHostKeyChecking=accept-new \
    -o ControlMaster=auto -o ControlPath=./ssh -o ControlPersist=yes "root@$(<address)" "${*@Q}"
}
