# SPDX-License-Identifier: Apache-2.0
"""Members with mutual TLS and default options, each in a network namespace, and the faults that they can suffer."""

import contextlib
import glob
import http.client
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterable, Iterator
from typing import Any

CLUSTERS_MAX, MEMBERS_MAX = 4, 7
CLIENT = MEMBERS_MAX  # The host of the client and of PostgreSQL. Lower numbers are members.
CLIENT_PORT, PEER_PORT, DATABASE_PORT = 25079, 25080, 25432


def run(*argv: str, **more: Any) -> None:
    subprocess.run(argv, check=True, text=True, **more)


def isolate(load: str) -> None:
    """Builds the Go program `load` and the other tools, and restarts this program in new namespaces.

    No route leads out of them, and nothing outlives the program.
    """
    if os.environ.get("CLUSTER_TOOLS") and os.getpid() == 1:
        return
    here = os.path.dirname(os.path.abspath(__file__))
    with tempfile.TemporaryDirectory(prefix="clusters-") as tools:
        os.chmod(tools, 0o711)  # PostgreSQL runs as another user.
        run("go", "build", "-buildvcs=false", "-o", f"{tools}/{load}", f"./{load}", cwd=here)
        run("gcc", "-O2", "-o", tools + "/holdsync", "holdsync.c", cwd=here)
        make_certificates(tools)
        env = {k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")} | {"CLUSTER_TOOLS": tools}
        unshare = ["unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child"]
        run(*unshare, "true")
        sys.exit(subprocess.run([*unshare, sys.executable, *sys.argv], env=env, check=False).returncode)


def tool(name: str) -> str:
    return os.path.join(os.environ["CLUSTER_TOOLS"], name)


def make_certificates(directory: str) -> None:
    names = ",".join(f"IP:10.25.{net}.{host + 1}" for net in range(CLUSTERS_MAX) for host in range(CLIENT + 1))
    for rest in (
        "-keyout ca.key -out ca.pem -subj /CN=ca -addext keyUsage=keyCertSign",
        "-keyout all.key -out all.pem -subj /CN=all -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE"
        " -addext extendedKeyUsage=serverAuth,clientAuth -addext subjectAltName=" + names,
    ):
        run(*f"openssl req -x509 -newkey rsa:2048 -nodes -days 2 {rest}".split(), cwd=directory, capture_output=True)


class Cluster:
    """One member for each of `programs`, on the network with the number `net`."""

    def __init__(self, programs: list[str], net: int, directory: str, logs: str, postgres: bool, all_io: bool) -> None:
        self.programs, self.net, self.directory, self.logs, self.all_io = programs, net, directory, logs, all_io
        self.members, self.bridge = range(len(programs)), f"br{net}"
        self.hosts: list[subprocess.Popen[bytes]] = []
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self.options: dict[str, str] = {}
        self.tls = ssl.create_default_context(cafile=tool("ca.pem"))
        self.tls.load_cert_chain(tool("all.pem"), tool("all.key"))
        run("ip", "link", "add", self.bridge, "type", "bridge")
        self.connect(CLIENT, self.bridge)
        for m in self.members:
            host = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
            assert host.stdout
            host.stdout.readline()
            self.hosts.append(host)
            self.on(CLIENT, "ip -b -", f"link add v{host.pid} up master {self.bridge} type veth peer name eth0 netns {host.pid}")
            self.connect(m, "eth0")
        if postgres:
            self.start_database()
        for m in self.members:
            self.start(m)

    def connect(self, host: int, device: str) -> None:
        """Gives the host its address, packets of 1500 bytes at most, and Linux's usual congestion control."""
        self.on(host, "ip -b -", f"link set lo up\nlink set {device} up gso_max_segs 1\n"
                f"addr add {self.ip(host)}/24 dev {device} noprefixroute\nroute add 10.25.{self.net}.0/24 dev {device} congctl cubic")

    def pg_ctl(self, *arguments: str) -> None:
        program = max(glob.glob("/usr/lib/postgresql/*/bin/pg_ctl"), default="pg_ctl")
        run(program, "-D", "pg", *arguments, user="postgres", cwd=self.directory, stdout=subprocess.DEVNULL)

    def start_database(self) -> None:
        shutil.chown(self.directory, "postgres")
        self.pg_ctl("init", "-o", "--auth=trust --no-sync")
        with open(f"{self.directory}/pg/pg_hba.conf", "a") as rules:
            rules.write("host all all samenet trust\n")
        self.pg_ctl("start", "-l", "pg.log", "-o", f"-h {self.ip(CLIENT)} -p {DATABASE_PORT} -k ''")
        self.options = {"consensus": "postgres", "postgres-url": f"postgresql://postgres@{self.ip(CLIENT)}:{DATABASE_PORT}/postgres"}

    def close(self) -> None:
        for process in [*self.processes.values(), *self.hosts]:
            process.kill()
            process.wait()
        if "postgres-url" in self.options:
            self.pg_ctl("stop", "-m", "immediate")
        run("ip", "link", "del", self.bridge)

    def peers(self, m: int) -> list[int]:
        return [other for other in self.members if other != m]

    def ip(self, host: int) -> str:
        return f"10.25.{self.net}.{host + 1}"

    def url(self, m: int, port: int = CLIENT_PORT) -> str:
        return f"https://{self.ip(m)}:{port}"

    def enter(self, host: int) -> list[str]:
        return [] if host == CLIENT else ["nsenter", "--net", "--target", str(self.hosts[host].pid)]

    def on(self, host: int, command: str, script: str) -> None:
        run(*self.enter(host), *command.split(), input=script + "\n")

    def start(self, m: int) -> None:
        options = self.options | {
            "name": f"m{m}", "data-dir": f"{self.directory}/m{m}",
            "listen-client-urls": self.url(m), "advertise-client-urls": self.url(m),
            "listen-peer-urls": self.url(m, PEER_PORT), "initial-advertise-peer-urls": self.url(m, PEER_PORT),
            "initial-cluster": ",".join(f"m{i}={self.url(i, PEER_PORT)}" for i in self.members)}
        for side in ("", "peer-"):
            options |= {side + "cert-file": tool("all.pem"), side + "key-file": tool("all.key"),
                        side + "trusted-ca-file": tool("ca.pem"), side + "client-cert-auth": "true"}
        disk = [tool("holdsync"), "all" if self.all_io else "syncs", f"{self.directory}/delay{m}"]
        with open(f"{self.logs}-m{m}.log", "a") as log:
            self.processes[m] = subprocess.Popen(
                [*self.enter(m), *disk, self.programs[m], *(f"--{k}={v}" for k, v in options.items())],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self, m: int, how: signal.Signals) -> None:
        self.processes[m].send_signal(how)
        self.processes[m].wait(60)

    def ask(self, m: int, path: str, body: dict[str, str]) -> Any:
        """Returns the response of the member's HTTP API on a new connection, or None."""
        connection = http.client.HTTPSConnection(self.ip(m), CLIENT_PORT, timeout=1, context=self.tls)
        try:
            connection.request("POST", path, json.dumps(body), {"Grpc-Metadata-Hasleader": "true"})
            response = connection.getresponse()
            return json.load(response) if response.status == 200 else None
        except (OSError, http.client.HTTPException):
            return None
        finally:
            connection.close()

    def await_serving(self, m: int) -> None:
        limit = time.monotonic() + 120
        while not self.ask(m, "/v3/kv/range", {"key": "eA=="}):
            if self.processes[m].poll() is not None or time.monotonic() > limit:
                raise RuntimeError(f"member {m} of {self.programs[m]} does not serve; --logs keeps its log")
            time.sleep(0.1)

    def await_leader(self) -> tuple[int, int]:
        """Waits until all members serve. Returns the leader and its term."""
        for _ in range(30):
            for m in self.members:
                self.await_serving(m)
            for m in self.members:
                status = self.ask(m, "/v3/maintenance/status", {})
                if status and status.get("leader") == status["header"]["member_id"]:
                    return m, int(status["raftTerm"])
        raise RuntimeError("there is no leader")

    # Each fault lasts for a `with` block.

    @contextlib.contextmanager
    def down(self, m: int, how: signal.Signals) -> Iterator[None]:
        self.stop(m, how)
        yield
        self.start(m)

    @contextlib.contextmanager
    def restarted(self, members: Iterable[int]) -> Iterator[None]:
        for m in members:
            self.stop(m, signal.SIGTERM)
            self.start(m)
            self.await_leader()
            time.sleep(2)
        yield

    @contextlib.contextmanager
    def frozen(self, m: int) -> Iterator[None]:
        self.processes[m].send_signal(signal.SIGSTOP)
        yield
        self.processes[m].send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def disks_take(self, members: Iterable[int], millis: int) -> Iterator[None]:
        with contextlib.ExitStack() as stack:
            for m in members:
                control = stack.enter_context(open(f"{self.directory}/delay{m}", "w"))
                control.truncate(millis)
                stack.callback(control.truncate, 0)
            yield

    @contextlib.contextmanager
    def dropping(self, links: list[tuple[int, int]], which: str = "") -> Iterator[None]:
        """Drops packets on each (sender, receiver) link. The receiver does that, so the sender's kernel learns nothing."""
        receivers = sorted({to for _, to in links})
        for host in receivers:
            senders = ",".join(self.ip(sender) for sender, to in links if to == host)
            self.on(host, "nft -f -", f"add table ip {self.bridge}\n"
                    f"add chain ip {self.bridge} faults {{ type filter hook input priority 0; }}\n"
                    f"add rule ip {self.bridge} faults ip saddr {{ {senders} }} {which} drop")
        yield
        for host in receivers:
            self.on(host, "nft -f -", f"delete table ip {self.bridge}")
