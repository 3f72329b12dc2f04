#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# In a mount namespace of its own: makes a package of the archive $1, and tries it on a layer over this
# machine's root, which is in memory and ends with the process. $2 is an empty folder, $3 a free port.
set -e
archive=$1 scratch=$2 port=$3

mount -t tmpfs tmpfs "$scratch"
mkdir "$scratch/upper" "$scratch/work" "$scratch/root"
echo changed >"$scratch/NOTICE"
mount --bind "$scratch/NOTICE" "$archive/NOTICE"
# Strict as administrators may have it: dpkg-deb would refuse such a package, and the service could not read it.
(umask 077 && DPKG_DEB_OPTIONS=-Znone "$archive/share/debian/build-package" "$scratch")
mount -t overlay overlay \
  -o "lowerdir=/,upperdir=$scratch/upper,workdir=$scratch/work" "$scratch/root"
mv "$scratch"/cairn_*.deb "$scratch/root/cairn.deb"
mount --rbind /proc "$scratch/root/proc"
mount --rbind /dev "$scratch/root/dev"

# shellcheck disable=SC2016 # The inner shell expands the variables.
exec chroot "$scratch/root" /bin/sh -ec '
  dpkg --force-unsafe-io --install /cairn.deb
  echo "data directory: $(stat -c "%U %a" /var/lib/cairn)"
  echo "options: $(stat -c "%U %a" /etc/default/cairn)"
  dpkg-deb --field /cairn.deb Maintainer
  version=$(dpkg-deb --field /cairn.deb Version)
  echo "release: ${version##*+}"

  unit=/usr/lib/systemd/system/cairn.service
  if command -v systemd-analyze >/dev/null; then
    systemd-analyze verify "$unit"
  fi
  grep -q "^After=.*remote-fs.target" "$unit"
  echo "the unit is valid"

  url=http://127.0.0.1:$1
  cat >>/etc/default/cairn <<END
ETCD_LISTEN_CLIENT_URLS=$url
ETCD_ADVERTISE_CLIENT_URLS=$url
ETCD_LISTEN_PEER_URLS=http://127.0.0.1:0
END
  cd "$(sed -n "s/^WorkingDirectory=//p" "$unit")"
  # shellcheck disable=SC2046 # Several variables.
  setpriv --reuid="$(sed -n "s/^User=//p" "$unit")" --regid=cairn --clear-groups --no-new-privs \
    env -i $(sed -n "s/^Environment=//p" "$unit") $(grep "^ETCD_" /etc/default/cairn) \
    $(sed -n "s/^ExecStart=//p" "$unit") >/cairn.log 2>&1 &
  until grep -q "ready to serve" /cairn.log; do
    kill -s 0 $! || { cat /cairn.log; exit 1; }
  done
  curl -s -X PUT "$url/kv/greeting" -d hello >/dev/null
  echo "its server answers: $(curl -s "$url/kv/greeting")"
  kill -s TERM $!
  wait $! || true

  # An upgrade and a removal, with a systemctl that only records its arguments.
  chmod 644 /etc/default/cairn
  mkdir -p /run/systemd/system /recorder
  printf "#!/bin/sh\necho \$1 >>/recorder/calls\n" >/recorder/systemctl
  for policy in 0 101; do
    printf "#!/bin/sh\nexit $policy\n" >/usr/sbin/policy-rc.d
    chmod 755 /recorder/systemctl /usr/sbin/policy-rc.d
    PATH=/recorder:$PATH /var/lib/dpkg/info/cairn.postinst configure 0.0.1
    PATH=/recorder:$PATH /var/lib/dpkg/info/cairn.prerm remove
    echo "policy $policy: $(xargs </recorder/calls)"
    rm /recorder/calls
  done
  rm -r /run/systemd/system
  echo "upgraded options: $(stat -c "%U %a" /etc/default/cairn)"

  link=/etc/systemd/system/multi-user.target.wants/cairn.service
  mkdir -p "${link%/*}"
  ln -s "$unit" "$link"
  /var/lib/dpkg/info/cairn.postrm purge
  [ -L "$link" ]
  dpkg --purge cairn
  [ ! -L "$link" ]
  echo "left: $(ls -d /etc/default/cairn /usr/bin/cairn* /usr/lib/cairn \
    /usr/lib/systemd/system/cairn.service /usr/share/doc/cairn /var/lib/cairn 2>/dev/null)"
' sh "$port"
