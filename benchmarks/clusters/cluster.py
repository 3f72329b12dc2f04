# SPDX-License-Identifier: Apache-2.0
"""Members with mutual TLS and default options, each in a network namespace, and the faults that they can suffer."""

import contextlib
import glob
import http.client
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

CLUSTERS_MAX, MEMBERS_MAX = 8, 7
CLIENT = MEMBERS_MAX  # The host of the client and of PostgreSQL. Lower numbers are members.
PLAIN_PORT, CLIENT_PORT, PEER_PORT, DATABASE_PORT = 25078, 25079, 25080, 25432  # The first is for clients without TLS.
LEADER, FOLLOWER = 0, 1  # A failing member, counted from the leader.
FOREVER = 600_000  # In milliseconds.
ROOT_USER = {"name": "root", "password": "secret"}
HERE = os.path.dirname(os.path.abspath(__file__))


def run(*argv: str, **more: Any) -> None:
    subprocess.run(argv, check=True, text=True, **more)


def between(m: int, hosts: list[int]) -> list[tuple[int, int]]:
    return [link for host in hosts for link in ((m, host), (host, m))]


def build_go(load: str, program: str, *options: str) -> None:
    run("go", "build", "-buildvcs=false", *options, "-o", program, f"./{load}", cwd=HERE)


def isolate(build: Callable[[str], None], key: str = "rsa:2048") -> None:
    """Builds the tools, calls `build` to add the load to their directory, and restarts this program in new namespaces.

    No route leads out of them, and nothing outlives the program.
    """
    if os.environ.get("CLUSTER_TOOLS") and os.getpid() == 1:
        return
    with tempfile.TemporaryDirectory(prefix="clusters-") as tools:
        os.chmod(tools, 0o711)  # PostgreSQL runs as another user.
        build(tools)
        run("gcc", "-std=c23", "-O2", "-o", tools + "/holdsync", "holdsync.c", cwd=HERE)
        make_certificates(tools, key)
        env = {k: v for k, v in os.environ.items() if not k.lower().endswith("_proxy")} | {"CLUSTER_TOOLS": tools}
        unshare = ["unshare", "--net", "--ipc", "--pid", "--mount-proc", "--kill-child"]
        run(*unshare, "true")
        sys.exit(subprocess.run([*unshare, sys.executable, *sys.argv], env=env, check=False).returncode)


def tool(name: str) -> str:
    return os.path.join(os.environ["CLUSTER_TOOLS"], name)


def make_certificates(directory: str, key: str) -> None:
    names = ",".join(f"IP:10.25.{net}.{host + 1}" for net in range(CLUSTERS_MAX) for host in range(CLIENT + 1))
    for rest in (
        "-keyout ca.key -out ca.pem -subj /CN=ca -addext keyUsage=keyCertSign",
        "-keyout all.key -out all.pem -subj /CN=root -CA ca.pem -CAkey ca.key -addext basicConstraints=CA:FALSE"
        " -addext extendedKeyUsage=serverAuth,clientAuth -addext subjectAltName=DNS:members," + names,
    ):
        run(*f"openssl req -x509 -newkey {key} -nodes -days 2 {rest}".split(), cwd=directory, capture_output=True)


class Cluster:
    """One member for each of `programs`, on the network with the number `net`."""

    def __init__(self, programs: list[str], net: int, directory: str, logs: str, postgres: bool, all_io: bool,
                 offloads: bool = False) -> None:
        self.programs, self.net, self.directory, self.logs, self.all_io = programs, net, directory, logs, all_io
        self.offloads = offloads  # Whether the devices take large segments, as network cards do.
        self.members, self.bridge = range(len(programs)), f"br{net}"
        self.hosts: list[subprocess.Popen[bytes]] = []
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self.options = {"bcrypt-cost": "4"}  # All members share the processors, which logins would exhaust.
        self.token = ""
        self.data, self.client_port, self.plain_port, self.peer_port = directory, CLIENT_PORT, PLAIN_PORT, PEER_PORT  # A migration changes these.
        run("ip", "link", "add", self.bridge, "type", "bridge")
        self.connect(CLIENT, self.bridge)
        for m in self.members:
            host = subprocess.Popen(["unshare", "--net", "sh", "-c", "echo; exec sleep infinity"], stdout=subprocess.PIPE)
            assert host.stdout
            host.stdout.readline()
            self.hosts.append(host)
            self.on(CLIENT, "ip -b -", f"link add v{host.pid} up master {self.bridge} type veth peer name eth0 netns {host.pid}")
            self.connect(m, "eth0")
            # Beside client certificates, Cairn accepts a plain URL only on loopback, so the host forwards that port.
            self.on(m, "sh", "echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet")
            self.on(m, "nft -f -", "add table ip plain\nadd chain ip plain ports { type nat hook prerouting priority -100; }\n"
                    f"add rule ip plain ports tcp dport {PLAIN_PORT} dnat to 127.0.0.1")
        if postgres:
            self.start_database()
        for m in self.members:
            self.start(m)

    def connect(self, host: int, device: str) -> None:
        """Gives the host its address, and Linux's usual congestion control. Faults need packets of 1500 bytes at most."""
        self.on(host, "ip -b -", f"link set lo up\nlink set {device} up {'' if self.offloads else 'gso_max_segs 1'}\n"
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
        self.options |= {"consensus": "postgres", "postgres-url": f"postgresql://postgres@{self.ip(CLIENT)}:{DATABASE_PORT}/postgres?sslmode=disable"}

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
        return f"{'http' if port == PLAIN_PORT else 'https'}://{self.ip(m)}:{port}"

    def enter(self, host: int) -> list[str]:
        return [] if host == CLIENT else ["nsenter", "--net", "--target", str(self.hosts[host].pid)]

    def on(self, host: int, command: str, script: str) -> None:
        run(*self.enter(host), *command.split(), input=script + "\n")

    def settings(self, m: int) -> dict[str, str]:
        client, peer = self.url(m, self.client_port), self.url(m, self.peer_port)
        options = self.options | {
            "name": f"m{m}", "data-dir": f"{self.data}/m{m}",
            "listen-client-urls": f"{client},http://127.0.0.1:{self.plain_port}", "advertise-client-urls": client,
            "listen-peer-urls": peer, "initial-advertise-peer-urls": peer,
            "initial-cluster": ",".join(f"m{i}={self.url(i, self.peer_port)}" for i in self.members)}
        for side in ("", "peer-"):
            options |= {side + "cert-file": tool("all.pem"), side + "key-file": tool("all.key"),
                        side + "trusted-ca-file": tool("ca.pem"), side + "client-cert-auth": "true"}
        return options

    def start(self, m: int, once: dict[str, str] | None = None) -> None:
        options = self.settings(m) | (once or {})
        disk = [tool("holdsync"), "all" if self.all_io else "syncs", f"{self.directory}/delay{m}"]
        self.processes[m] = self.spawn(f"m{m}", *self.enter(m), *disk, self.programs[m], *(f"--{k}={v}" for k, v in options.items()))

    def spawn(self, name: str, *argv: str) -> subprocess.Popen[bytes]:
        with open(f"{self.logs}-{name}.log", "a") as log:
            return subprocess.Popen(argv, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def stop(self, m: int, how: signal.Signals) -> None:
        self.processes[m].send_signal(how)
        self.processes[m].wait(60)

    def request(self, m: int, method: str, path: str, body: str | None = None, seconds: float = 1) -> str:
        """Returns the response to an HTTP request on a new connection, or an empty string if that fails."""
        connection = http.client.HTTPConnection(self.ip(m), PLAIN_PORT, timeout=seconds)
        try:
            connection.request(method, path, body, {"Grpc-Metadata-Hasleader": "true"} | ({"Authorization": self.token} if self.token else {}))
            response = connection.getresponse()
            if response.status == 401 and self.token:  # A token need not survive a restart.
                self.log_in(m)
            return response.read().decode() if response.status == 200 else ""
        except (OSError, http.client.HTTPException):
            return ""
        finally:
            connection.close()

    def ask(self, m: int, method: str, body: dict[str, Any], seconds: float = 1) -> Any:
        """Returns the response of the member's JSON gateway, or None."""
        return json.loads(self.request(m, "POST", "/v3/" + method, json.dumps(body), seconds) or "null")

    def must(self, m: int, method: str, body: dict[str, Any], seconds: float = 60) -> Any:
        """Repeats a request until it succeeds."""
        limit = time.monotonic() + 120
        while (response := self.ask(m, method, body, seconds)) is None:
            if self.processes[m].poll() is not None or time.monotonic() > limit:
                raise RuntimeError(f"member {m} of {self.programs[m]} does not serve {method}; --logs keeps its log")
            time.sleep(0.1)
        return response

    def require_login(self) -> None:
        self.must(0, "auth/user/add", ROOT_USER)
        self.must(0, "auth/user/grant", {"user": "root", "role": "root"})
        self.must(0, "auth/enable", {})
        self.log_in(0)

    def log_in(self, m: int) -> None:
        self.token = ""
        self.token = self.must(m, "auth/authenticate", ROOT_USER)["token"]

    def await_serving(self, m: int) -> None:
        self.must(m, "kv/range", {"key": "eA=="}, 1)

    def await_leader(self) -> tuple[int, int]:
        """Waits until all members serve. Returns the leader and its term."""
        for _ in range(30):
            for m in self.members:
                self.await_serving(m)
            for m in self.members:
                status = self.ask(m, "maintenance/status", {})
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
    def congested(self, m: int, kilobits: int) -> Iterator[None]:
        """Limits what the member sends to its peers. The excess waits in a long queue, as in a router."""
        filters = "".join(f"\nfilter add dev eth0 parent 1: protocol ip u32 match ip dst {self.ip(peer)} flowid 1:1"
                          for peer in self.peers(m))
        self.on(m, "tc -b -", "qdisc add dev eth0 root handle 1: htb\n"
                f"class add dev eth0 parent 1: classid 1:1 htb rate {kilobits}kbit quantum 1500{filters}")
        yield
        self.on(m, "tc -b -", "qdisc del dev eth0 root")

    def cut_off(self, members: Iterable[int]) -> contextlib.AbstractContextManager[None]:
        """Separates each of the members from its peers and from the database, but not from the clients."""
        links = {link for m in members for link in between(m, [*self.peers(m), CLIENT])}
        clients = f"{{ {PLAIN_PORT}, {CLIENT_PORT} }}"
        return self.dropping(sorted(links), f"tcp sport != {clients} tcp dport != {clients}")

    @contextlib.contextmanager
    def dropping(self, links: list[tuple[int, int]], which: str = "") -> Iterator[None]:
        """Drops packets on each (sender, receiver) link. The receiver does that, so the sender's kernel learns nothing."""
        receivers = sorted({to for _, to in links})

        def block(host: int) -> None:
            senders = ",".join(self.ip(sender) for sender, to in links if to == host)
            self.on(host, "nft -f -", f"add table ip {self.bridge}\n"
                    f"add chain ip {self.bridge} faults {{ type filter hook input priority 0; }}\n"
                    f"add rule ip {self.bridge} faults ip saddr {{ {senders} }} {which} drop")
        with ThreadPoolExecutor(len(receivers)) as pool:
            list(pool.map(block, receivers))
            yield
            list(pool.map(lambda host: self.on(host, "nft -f -", f"delete table ip {self.bridge}"), receivers))
