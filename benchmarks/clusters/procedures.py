# SPDX-License-Identifier: Apache-2.0
"""The procedures of the manual, as an operator carries them out. etcd's guide has the same, apart from the migration."""

import contextlib
import copy
import os
import shutil
import subprocess
from collections.abc import Callable
from signal import SIGKILL, SIGTERM

from cluster import Cluster, run, tool
from crowd import until

PRIVATE_PORT = 25179  # For the target of a migration. Its members use the next port among themselves.


def beside(program: str, name: str) -> str:
    return os.path.join(os.path.dirname(shutil.which(program) or program), name)


def save(c: Cluster) -> str:
    file = f"{c.directory}/backup.db"
    run("etcdctl", "--endpoints", c.url(0), "--cacert", tool("ca.pem"), "--cert", tool("all.pem"), "--key", tool("all.key"),
        "snapshot", "save", file, capture_output=True)
    return file


def restore_member(c: Cluster, m: int, file: str, *arguments: str) -> None:
    """Runs `cairnutl`, or etcd's tool with the options that its guide demands for Kubernetes."""
    is_cairn = os.path.exists(beside(c.programs[m], "cairnutl"))
    run(beside(c.programs[m], "cairnutl" if is_cairn else "etcdutl"), "snapshot", "restore", file, *arguments,
        *([] if is_cairn else ["--bump-revision=1000000000", "--mark-compacted"]),
        *(f"--{name}={c.settings(m)[name]}" for name in ("name", "data-dir", "initial-cluster", "initial-advertise-peer-urls")), capture_output=True)


def can_restore(program: str) -> bool:
    """Before 3.5, etcd cannot raise the revision, so its clients keep what a restore has removed."""
    return any(os.path.exists(beside(program, name)) for name in ("cairnutl", "etcdutl"))


def restore(c: Cluster, work: Callable[[], None]) -> None:
    """The programs have seen changes that the backup lacks."""
    file = save(c)
    work()
    for m in c.members:
        c.stop(m, SIGKILL)
    for m in c.members:
        shutil.rmtree(c.settings(m)["data-dir"] + "/member")
        restore_member(c, m, file)
    for m in c.members:
        c.start(m)


def add(c: Cluster, m: int) -> None:
    """Adds the member, and starts it without data."""
    urls = c.settings(m)["initial-advertise-peer-urls"]
    listed = {url for member in c.must(0, "cluster/member/add", {"peerURLs": [urls]})["members"] for url in member["peerURLs"]}
    shutil.rmtree(c.settings(m)["data-dir"])
    c.start(m, {"initial-cluster-state": "existing", "initial-cluster": ",".join(
        entry for entry in c.settings(m)["initial-cluster"].split(",") if entry.partition("=")[2] in listed)})
    c.await_serving(m)


def replace(c: Cluster) -> None:
    lost = c.members[-1]
    member = c.must(lost, "maintenance/status", {})["header"]["member_id"]
    c.stop(lost, SIGKILL)
    c.must(0, "cluster/member/remove", {"ID": member})
    add(c, lost)


def take_over(c: Cluster) -> None:
    # The others are the ones that lag. Otherwise the takeover would lose writes, of which etcd tells no client.
    leader, _ = c.await_leader()
    if leader != 0:
        c.must(leader, "maintenance/transfer-leadership", {"targetID": c.must(0, "maintenance/status", {})["header"]["member_id"]})
    for m in c.peers(0):
        c.stop(m, SIGKILL)
    for options in ({"force-new-cluster": "true"}, {}):
        c.stop(0, SIGTERM)
        c.start(0, options)
        c.await_serving(0)
    for m in c.peers(0):
        add(c, m)


def install(c: Cluster, program: str) -> None:
    """Restarts one member after another with the program."""
    for m in c.members:
        c.stop(m, SIGTERM)
        c.programs[m] = program
        c.start(m)
        c.await_leader()


def migrate(c: Cluster, program: str, work: Callable[[], None]) -> None:
    """Lets a cluster of `program` follow this one, switches, and gives it the public ports."""
    target = copy.copy(c)
    target.programs, target.processes, target.data = [program] * len(c.members), {}, f"{c.directory}/target"
    target.client_port, target.plain_port, target.peer_port = PRIVATE_PORT, PRIVATE_PORT - 1, PRIVATE_PORT + 1
    follow = [beside(program, "cairnutl"), "follow"]
    for side, cluster in (("from", c), ("to", target)):
        follow += [f"--{side}", ",".join(cluster.url(m, cluster.client_port) for m in c.members),
                   f"--{side}-cacert", tool("ca.pem"), f"--{side}-cert", tool("all.pem"), f"--{side}-key", tool("all.key")]

    def await_line(name: str, text: str, command: subprocess.Popen[bytes]) -> None:
        def is_logged() -> bool:
            with open(f"{c.logs}-{name}.log") as log:
                return text in log.read()
        until(lambda: is_logged() or command.poll() is not None, 120)
        if not is_logged():
            raise RuntimeError(f"cairnutl follow has not printed '{text}'; --logs keeps its log")

    with contextlib.chdir(c.directory):  # The command keeps a backup there.
        following = c.spawn("follow", *follow)
        file = save(c)
        for m in c.members:
            restore_member(target, m, file, "--bump-revision=0")
        for m in c.members:
            target.start(m)
        await_line("follow", "fit for a switch", following)
        work()
        switch = c.spawn("switch", *follow, "--switch")
    await_line("switch", "Switched", switch)
    for m in c.members:
        c.stop(m, SIGKILL)
    if switch.wait(120):
        raise RuntimeError("the switch has failed; --logs keeps its log")
    following.wait(60)
    c.programs, c.data, c.peer_port = target.programs, target.data, target.peer_port
    for m in c.members:
        target.stop(m, SIGTERM)
        c.start(m)
