# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
#
# What .ci/run and .ci/soak share. Each sets `stages` and `minutes_max`, defines a function stage_NAME
# for each stage, and calls main.
: "${stages:?}" "${minutes_max:?}"

readonly suite=${0##*/}
readonly results=$PWD/target/ci/$suite conda=$PWD/target/ci/conda
export LC_ALL=C.UTF-8 PATH=$PATH:$conda/bin JAVA21_HOME=${JAVA21_HOME:-$PWD/target/ci/java21}

# Runs a command, and ends it when the time limit of the whole run is reached.
step() {
  local left=$((minutes_max * 60 - SECONDS)) status=124
  echo "== $*" >&2
  if ((left > 0)); then
    timeout --kill-after=20 "$left" "$@" </dev/null && return
    status=$?
  fi
  ((SECONDS < minutes_max * 60)) || echo "== the limit of $minutes_max minutes is reached" >&2
  return "$status"
}

# Builds what is out of date, and runs the tests that the arguments select. Maven goes on after a failed test, so
# that the modules after it are tested too; run_stage finds the failure. `phase` may name a later phase than verify.
run_tests() {
  step mvn -B --no-transfer-progress --fail-at-end "${phase:-verify}" -Pci -Denforcer.skip=true -Dmaven.test.failure.ignore=true \
    -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false "$@"
}

# Runs this script again as root, with the caller's tools, and then returns the files that it wrote to the caller.
rerun_as_root() {
  local status=0
  sudo --preserve-env --set-home env "PATH=$PATH:/usr/sbin:/sbin" ".ci/$suite" "$@" || status=$?
  sudo chown --recursive --from=root "$(id -u):$(id -g)" .
  exit "$status"
}

have() {
  local program
  for program; do
    PATH=$PATH:/usr/sbin command -v "$program" >/dev/null || return
  done
}

# Installs packages of Debian, with a policy that keeps them from starting their services.
install_packages() {
  if [[ ! -e /usr/sbin/policy-rc.d ]]; then
    printf '#!/bin/sh\nexit 101\n' >"$results/policy-rc.d"
    step install "$results/policy-rc.d" /usr/sbin
    trap 'rm /usr/sbin/policy-rc.d' EXIT
  fi
  step apt-get -qq update
  step env DEBIAN_FRONTEND=noninteractive apt-get -qq --yes install --no-install-recommends "$@" >/dev/null
}

# Installs the programs that tests start: from Debian if it has them, otherwise from conda-forge.
stage_tools() {
  have chromedriver chromium curl etcd etcdctl haproxy ip jq nft nginx openssl pg_ctlcluster pgbouncer pk12util prlimit promtool shellcheck strace xz ||
    install_packages chromium chromium-driver curl etcd-client etcd-server haproxy iproute2 jq libnss3-tools nftables nginx-light \
      openssl pgbouncer postgresql prometheus shellcheck strace util-linux xz-utils
  have actionlint helm kube-apiserver weed ||
    step micromamba create --quiet --yes --prefix "$conda" --channel conda-forge \
      actionlint=1.7.12 kubernetes-helm=4.2 kubernetes-server=1.34 seaweedfs=4.18
  # This one stays off the path.
  [[ -x $JAVA21_HOME/bin/java ]] || step micromamba create --quiet --yes --prefix "$JAVA21_HOME" --channel conda-forge openjdk=21
}

# Lists the tests of all stages, and checks that none failed, was skipped without a listed reason, or was left out.
stage_report() {
  step java testing/tidy/src/test/java/io/cairn/tidy/RunReport.java "$suite"
}

# Runs find, with the arguments as actions, on the XML reports of Surefire and Failsafe.
find_reports() {
  find . \( -path ./target -o -name .git -o -name src -o -name '*classes' \) -prune -o \
    -path '*/target/*-reports/*' -name '*.xml' "$@"
}

# Runs a stage in a subshell, and keeps its log and outcome. The stage stops at its first failed
# command only if this function is not called in a condition.
run_stage() {
  local directory=$results/$1 began=$SECONDS outcome=passed
  echo "==== $1"
  rm -rf "$directory"
  mkdir -p "$directory"
  set +e
  (
    set -e
    "stage_$1"
  ) 2>&1 | tee "$directory/log"
  local status=$?
  set -e
  if ((status != 0)) || grep -aqE '^\[ERROR\] (Tests run:|There (are|was) |Crashed tests|.*SurefireBooterFork)' "$directory/log"; then
    outcome=FAILED
  fi
  printf '%-12s %s %5d s\n' "$1" "$outcome" $((SECONDS - began)) >"$directory/outcome"
}

# Runs the named stages, or all. A failed stage does not stop the others.
main() {
  local stage summary=()
  for stage; do
    if [[ " ${stages[*]} " != *" $stage "* ]]; then
      echo "Usage: .ci/$suite [STAGE]...    Stages: ${stages[*]}" >&2
      exit 2
    fi
  done
  # These stages install packages, mount file systems, create namespaces or share root's Maven repository.
  if ((EUID != 0)) && [[ " ${*:-${stages[*]}} " =~ \ (tools|slow|installed|integration|crowd|outages|rehearsal|tagged|arm64|guest)\  ]]; then
    rerun_as_root "$@"
  fi
  if (($# == 0)); then
    rm -rf "$results"
    set -- "${stages[@]}"
  fi
  for stage; do
    find_reports -exec rm {} +
    run_stage "$stage"
    find_reports -exec cp --parents --target-directory="$results/$stage" {} +
    summary+=("$(<"$results/$stage/outcome")")
  done
  printf '==== %s\n' "${summary[@]}" "seeds: CAIRN_RUN=$CAIRN_RUN; logs: $results/STAGE/log"
  [[ ${summary[*]} != *FAILED* ]]
}
