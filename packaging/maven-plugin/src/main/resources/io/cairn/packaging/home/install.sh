#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Installs the distribution that contains this script; see --help. It needs only standard commands.

usage() {
  cat <<'END'
Usage: install.sh [--prefix DIRECTORY] [--uninstall]

Installs Cairn from the unpacked archive into DIRECTORY/lib/cairn, with links to its programs in
DIRECTORY/bin. An installed Cairn is replaced; plugins beside it stay.

  --prefix DIRECTORY   /usr/local if it is left out; for ordinary users ~/.local
  --uninstall          remove what was installed there; data directories stay
END
}

fail() {
  printf 'install.sh: %s\n' "$1" >&2
  exit 1
}

prefix=
action=install
while [ $# -gt 0 ]; do
  case $1 in
    -h | -help | --help)
      usage
      exit
      ;;
    --prefix=*) prefix=${1#*=} ;;
    --prefix)
      [ $# -gt 1 ] || fail '--prefix needs a directory'
      prefix=$2
      shift
      ;;
    --uninstall) action=uninstall ;;
    *)
      usage >&2
      exit 2
      ;;
  esac
  shift
done

if [ -z "$prefix" ]; then
  prefix=/usr/local
  if [ "$(id -u)" -ne 0 ]; then
    prefix=${HOME:?is not set; name a directory with --prefix}/.local
  fi
fi
case $prefix in
  /*) ;;
  *) prefix=$(pwd)/$prefix ;;
esac
prefix=${prefix%/} # Strip the trailing slash that tab completion adds.
target=$prefix/lib/cairn
new=$target.new
old=$target.old
programs='cairn cairn-local-cluster cairnutl'

# Only a directory that this script or a package has installed is ever removed or replaced.
is_cairn() {
  [ -f "$1/SHA256SUMS" ] && [ -f "$1/lib/cairn.jar" ]
}

# Verifies the checksum of every file, and lists the files that differ. The locale is fixed, because the command
# translates "OK".
verify() {
  (cd "$1" && LC_ALL=C sha256sum -c SHA256SUMS 2>&1 | grep -v ': OK$')
}

remove_links() {
  for program in $programs; do
    if [ "$(readlink "$prefix/bin/$program")" = "../lib/cairn/bin/$program" ]; then
      rm -f -- "$prefix/bin/$program" || exit 1
    fi
  done
}

if [ $action = uninstall ]; then
  is_cairn "$target" || fail "there is no Cairn in '$target'; give the --prefix with which it was installed"
  remove_links
  if [ -d "$target/plugins" ]; then
    find "$target" -mindepth 1 -maxdepth 1 ! -name plugins -exec rm -rf -- {} + || exit 1
    echo "removed Cairn from '$target', except for 'plugins'"
  else
    rm -rf -- "$target" || exit 1
    echo "removed Cairn from '$target'"
  fi
  exit
fi

case $0 in
  */*) source=${0%/*} ;;
  *) source=. ;;
esac
source=$(CDPATH='' cd -P -- "$source" && pwd) || exit 1
is_cairn "$source" || fail "'$source' is not an unpacked archive; unpack the tarball, or build with -Dcairn.archive=directory"
[ "$source" != "$target" ] || fail "'$source' is already the installed copy"
command -v sha256sum >/dev/null || fail "needs the command 'sha256sum' (Debian: coreutils)"
# If an earlier run was killed between its two renames, the old installation and its plugins are still in $old. Restore
# them.
if [ ! -e "$target" ] && is_cairn "$old"; then
  mv -- "$old" "$target" || exit 1
fi
if [ -e "$target" ] && ! is_cairn "$target" && [ "$(ls -A "$target")" != plugins ]; then
  fail "'$target' is not a Cairn installation; remove it, or choose another --prefix"
fi
for program in $programs; do
  link=$prefix/bin/$program
  if [ -e "$link" ] && [ "$(readlink "$link")" != "../lib/cairn/bin/$program" ]; then
    fail "'$link' does not belong to Cairn; remove it, or choose another --prefix"
  fi
done

mkdir -p -- "$prefix/bin" "$prefix/lib" || exit 1
rm -rf -- "$new" "$old" || exit 1
trap 'rm -rf -- "$new"' EXIT
trap 'exit 1' HUP INT TERM
# Preserve modification times, because the runtime's start-up cache depends on them.
cp -pR -- "$source" "$new" || fail "cannot copy to '$new'"
if [ "$(id -u)" -eq 0 ]; then
  # The user who unpacked the archive must not be able to change what root has installed.
  chown -R 0:0 "$new" || exit 1
fi
chmod -R u+rwX,go+rX,go-w "$new" || exit 1
damaged=$(verify "$new")
[ -z "$damaged" ] || fail "not installed, because files are damaged or missing; unpack the archive again:
$damaged"
"$new/bin/cairn" --help >/dev/null || fail 'not installed, because the server does not run on this machine; see share/REQUIREMENTS.txt'

if [ -d "$target" ]; then
  if [ -d "$target/plugins" ]; then
    rm -rf -- "$new/plugins"
    cp -pR -- "$target/plugins" "$new/plugins" || exit 1
  fi
  # Ignore signals between the two renames. An interruption there would leave no installation, and the next run would
  # lose the plugins.
  trap '' HUP INT TERM
  mv -- "$target" "$old" || exit 1
fi
if ! mv -- "$new" "$target"; then
  [ ! -d "$old" ] || mv -- "$old" "$target"
  exit 1
fi
rm -rf -- "$old"
for program in $programs; do
  ln -sf "../lib/cairn/bin/$program" "$prefix/bin/$program" || exit 1
done

versions=$("$target/bin/cairn" --version | sed -n 's/^Distribution: \(.*\)/\1, built on/p; s/^Cairn Version:/Cairn/p' | paste -sd ' ' -)
echo "installed $versions (@release@) in '$target'"
case :$PATH: in
  *":$prefix/bin:"*) ;;
  *) echo "add '$prefix/bin' to PATH, or start '$prefix/bin/cairn'" ;;
esac
