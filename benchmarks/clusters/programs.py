# SPDX-License-Identifier: Apache-2.0
"""Real programs that keep their state in a cluster. Each can change that state, and say what it believes about it."""

import base64
import glob
import http.client
import json
import os
import shutil
import ssl
import subprocess
from typing import Any, Protocol

from cluster import CLIENT, HERE, PLAIN_PORT, Cluster, tool
from crowd import encode, under

Facts = dict[str, str]


class Program(Protocol):
    def change(self, step: int) -> None:
        """Makes a change that is particular to the step. Raises `Refusal` if that fails."""

    def belief(self) -> Facts:
        """What the program tells its own users. Raises `Refusal` if it does not respond."""

    def truth(self) -> Facts:
        """What the store says about the same facts."""


class Refusal(Exception):
    pass


def stored(c: Cluster, directory: str) -> dict[str, dict[str, str]]:
    return {base64.b64decode(kv["key"]).decode(): kv for kv in c.must(0, "kv/range", under(directory)).get("kvs", [])}


def values(c: Cluster, directory: str) -> Facts:
    return {key: base64.b64decode(kv.get("value", "")).decode() for key, kv in stored(c, directory).items()}


def output(*argv: str) -> str:
    ended = subprocess.run(argv, capture_output=True, text=True, check=False)
    if ended.returncode:
        raise Refusal((ended.stderr or ended.stdout).strip().partition("\n")[0])
    return ended.stdout


def exchange(connection: http.client.HTTPConnection, method: str, path: str, body: object = None, **headers: str) -> Any:
    try:
        connection.request(method, path, body and json.dumps(body), {name.replace("_", "-"): value for name, value in headers.items()})
        response = connection.getresponse()
        content = response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        raise Refusal(f"{method} {path}: {error!r}") from error
    finally:
        connection.close()
    if response.status >= 300:
        raise Refusal(f"{method} {path}: {response.status} {content}")
    return json.loads(content)


class ApiServer:
    """kube-apiserver. Its belief is its watch cache, from which it serves controllers and kubelets."""

    PORT, PATH = 26443, "/api/v1/namespaces/default/configmaps"

    def __init__(self, c: Cluster) -> None:
        self.c, key, signing_key = c, tool("all.key"), f"{c.directory}/accounts.key"
        output("openssl", "genrsa", "-out", signing_key)
        with open(f"{c.directory}/tokens", "w") as file:
            file.write("secret,admin,1,system:masters\n")
        c.hosts.append(c.spawn(
            "kube-apiserver", "kube-apiserver", "--etcd-servers", ",".join(map(c.url, c.members)), "--etcd-cafile", tool("ca.pem"),
            "--etcd-certfile", tool("all.pem"), "--etcd-keyfile", key, "--tls-cert-file", tool("all.pem"), "--tls-private-key-file", key,
            f"--bind-address={c.ip(CLIENT)}", f"--advertise-address={c.ip(CLIENT)}", f"--secure-port={self.PORT}",
            "--endpoint-reconciler-type=none", "--token-auth-file", f"{c.directory}/tokens", "--service-account-key-file", signing_key,
            "--service-account-signing-key-file", signing_key, "--service-account-issuer=https://localhost"))

    def call(self, method: str, path: str, body: object = None) -> Any:
        context = ssl.create_default_context(cafile=tool("ca.pem"))
        return exchange(http.client.HTTPSConnection(self.c.ip(CLIENT), self.PORT, timeout=10, context=context), method, self.PATH + path, body,
                        Authorization="Bearer secret", Content_Type="application/apply-patch+yaml")

    def change(self, step: int) -> None:
        for name in ("shared", f"step-{step}"):
            self.call("PATCH", f"/{name}?fieldManager=rehearsal",
                      {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": name}, "data": {"step": str(step)}})

    def belief(self) -> Facts:
        return {item["metadata"]["name"]: item["metadata"]["resourceVersion"] for item in self.call("GET", "?resourceVersion=0")["items"]}

    def truth(self) -> Facts:
        return {key.rsplit("/")[-1]: kv["mod_revision"] for key, kv in stored(self.c, "/registry/configmaps/default").items()}


class Patroni:
    """Two nodes of Patroni, each with its PostgreSQL. Its belief is which node is the primary, and the cluster's configuration."""

    NODES = {"a": 26008, "b": 26018}  # The port of the REST API. PostgreSQL has the next one.

    def __init__(self, c: Cluster) -> None:
        self.c, host = c, c.ip(CLIENT)
        shutil.chown(c.directory, "postgres")
        for name, port in self.NODES.items():
            with open(f"{c.directory}/{name}.yaml", "w") as file:
                json.dump({
                    "scope": "shop", "name": name, "restapi": {"listen": f"{host}:{port}", "connect_address": f"{host}:{port}"},
                    "etcd3": {"hosts": [f"{c.ip(m)}:{PLAIN_PORT}" for m in c.members], "use_proxies": True},
                    "bootstrap": {"dcs": {"ttl": 30}, "initdb": ["no-sync"]},
                    "postgresql": {
                        "listen": f"{host}:{port + 1}", "connect_address": f"{host}:{port + 1}", "data_dir": f"{c.directory}/{name}",
                        "bin_dir": max(glob.glob("/usr/lib/postgresql/*/bin")), "pgpass": f"{c.directory}/{name}.pgpass",
                        "pg_hba": ["host all all samenet trust", "host replication all samenet trust"],
                        "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "postgres"}},
                        "parameters": {"unix_socket_directories": "", "fsync": "off"}},
                }, file)
            # Patroni waits for PostgreSQL's orphaned process to be reaped, which it does itself as the first of a namespace.
            c.hosts.append(c.spawn(f"patroni-{name}", "unshare", "--pid", "--mount-proc", "--kill-child",
                                   "setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups", "--pdeathsig=KILL",
                                   "env", f"--chdir={c.directory}", "patroni", f"{name}.yaml"))

    def call(self, node: str, method: str, path: str, body: object = None) -> Any:
        return exchange(http.client.HTTPConnection(self.c.ip(CLIENT), self.NODES[node], timeout=10), method, path, body)

    def change(self, step: int) -> None:
        self.call("ab"[step % 2], "PATCH", "/config", {"step": step})

    def belief(self) -> Facts:
        return {f"{fact} of {node}": str(value) for node in self.NODES for fact, value in {
            "step": self.call(node, "GET", "/config").get("step"),
            "leadership": self.call(node, "GET", "/patroni").get("role") in ("master", "primary")}.items()}

    def truth(self) -> Facts:
        keys = values(self.c, "/service/shop")
        leader = keys.get("/service/shop/leader")
        return {f"{fact} of {node}": str(value) for node in self.NODES for fact, value in {
            "step": json.loads(keys.get("/service/shop/config", "{}")).get("step"), "leadership": leader and leader == node}.items()}


class CoreDns:
    """CoreDNS, with its plugin for etcd. Its belief is the addresses of a service."""

    PORT = 26053

    def __init__(self, c: Cluster) -> None:
        self.c = c
        with open(f"{c.directory}/Corefile", "w") as file:
            file.write(f"test:{self.PORT} {{\n bind {c.ip(CLIENT)}\n errors\n etcd {{\n  endpoint {' '.join(map(c.url, c.members))}\n"
                       f"  tls {tool('all.pem')} {tool('all.key')} {tool('ca.pem')}\n }}\n}}\n")
        c.hosts.append(c.spawn("coredns", "coredns", "-conf", f"{c.directory}/Corefile"))

    def change(self, step: int) -> None:
        self.c.must(0, "kv/put", {"key": encode(f"/skydns/test/shop/{step}"), "value": encode(json.dumps({"host": f"192.0.2.{step}"}))})

    def belief(self) -> Facts:
        return dict.fromkeys(output("dig", "+short", "-p", str(self.PORT), "@" + self.c.ip(CLIENT), "shop.test").split(), "listed")

    def truth(self) -> Facts:
        return {json.loads(value)["host"]: "listed" for value in values(self.c, "/skydns/test/shop").values()}


class LuaGateway:
    """`agent/routes.lua`, whose JSON library prints only 14 digits of a revision. Its belief is its table of routes."""

    def __init__(self, c: Cluster) -> None:
        self.c, self.file = c, f"{c.directory}/routes.json"
        self.command = ["luajit", f"{HERE}/agent/routes.lua", c.url(0, PLAIN_PORT)]
        c.hosts.append(c.spawn("lua", *self.command, "watch", self.file))

    def change(self, step: int) -> None:
        # Only the second update of a key compares a revision from after the last procedure.
        for name in ("shared", f"step-{step}", "shared"):
            output(*self.command, "patch", f"/routes/{name}", str(step))

    def belief(self) -> Facts:
        if not os.path.exists(self.file):
            raise Refusal("it has not read its routes")
        with open(self.file) as file:
            return dict(json.load(file))

    def truth(self) -> Facts:
        return values(self.c, "/routes")


def start(c: Cluster) -> dict[str, Program]:
    return {"kube-apiserver": ApiServer(c), "Patroni": Patroni(c), "CoreDNS": CoreDns(c), "Lua": LuaGateway(c)}
