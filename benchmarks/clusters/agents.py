# SPDX-License-Identifier: Apache-2.0
"""One process for each client library, which runs any number of clients.

An agent reads lines `ID ORDER CLIENT ARGUMENT...`, and executes them concurrently. It writes any number of lines
`ID report TEXT`, and then `ID done` or `ID failed TEXT`. The orders:

  connect URL,URL LOGIN   the login is none, certificate or password
  get KEY SECONDS         0 seconds mean no deadline
  put KEY SECONDS VALUE
  watch KEY KIND          reports `ready`, and then each version. The kind `strict` requires a leader and asks for
                          progress, as kube-apiserver does, if the library offers that choice
  session TTL             reports `ready`, and fails when the library gives up the lease
  lock TTL NAME           reports `ready`, and is done when it has the lock
  close
"""

import itertools
import os
import shutil
import subprocess
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import partial

from cluster import HERE, build_go, run, tool

LIBRARIES = ["go-3.7", "go-3.5.4", "jetcd", "node", "cairn"]
ROOT = os.path.dirname(os.path.dirname(HERE))


def build(tools: str) -> None:
    build_go("agent", f"{tools}/go-3.7")
    build_go("agent", f"{tools}/go-3.5.4", "-modfile=old.mod")
    shutil.copytree(f"{HERE}/agent", f"{tools}/node")
    run("npm", "install", "--silent", "--prefer-offline", "--ignore-scripts", "--no-audit", cwd=f"{tools}/node")
    shutil.copytree(f"{ROOT}/benchmarks/target/classes", f"{tools}/classes")
    shutil.copytree(f"{ROOT}/benchmarks/target/clients", f"{tools}/jars")


def command(library: str) -> list[str]:
    if library.startswith("go-"):
        return [tool(library), "-tls", tool("")]
    if library == "node":
        return ["node", tool("node/main.js"), tool("")]
    java = subprocess.check_output([f"{ROOT}/build", "jdk"], text=True).strip() + "/bin/java"
    # The optimizing compiler would take the processors from the members.
    return [java, "-XX:TieredStopAtLevel=1", "-Xmx1g", "-cp", f"{tool('classes')}:{tool('jars')}/*",
            "io.cairn.benchmarks.crowd.Agent", library, tool("")]


@dataclass
class Call:
    """An order, and what the agent has said about it."""

    library: str
    order: str
    when_failed: Callable[[str], None] | None
    reports: list[str] = field(default_factory=list)
    is_done: bool = False
    error: str = ""


class Agent:
    def __init__(self, library: str, log: str) -> None:
        with open(log, "a") as errors:
            self.process = subprocess.Popen(command(library), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors, text=True)
        self.library = library
        self.calls: dict[str, Call] = {}
        self.ids = map(str, itertools.count())
        threading.Thread(target=self.read, daemon=True).start()

    def read(self) -> None:
        assert self.process.stdout
        for line in self.process.stdout:
            number, kind, text = (line.rstrip() + " ").split(" ", 2)
            if kind == "report":
                self.calls[number].reports.append(text.strip())
                continue
            call = self.calls[number]
            call.error = text.strip()
            if call.error and call.when_failed:
                call.when_failed(call.error)
            call.is_done = True

    def order(self, *words: object, when_failed: Callable[[str], None] | None = None) -> Call:
        assert self.process.stdin
        number = next(self.ids)
        call = self.calls[number] = Call(self.library, " ".join(map(str, words)), when_failed)
        os.write(self.process.stdin.fileno(), f"{number} {call.order}\n".encode())
        return call

    def close(self) -> None:
        self.process.kill()
        self.process.wait()


class Client:
    """One instance of a library's client, with connections of its own."""

    def __init__(self, agent: Agent, urls: list[str], login: str) -> None:
        self.agent, self.name = agent, next(agent.ids)
        self.connect = partial(self.order, "connect",  ",".join(urls), login)

    def order(self, verb: str, *arguments: object, when_failed: Callable[[str], None] | None = None) -> Call:
        return self.agent.order(verb, self.name, *arguments, when_failed=when_failed)
