# SPDX-License-Identifier: Apache-2.0
"""Lets different applications live through one fault of one cluster, and lists the harms that they suffer."""

import base64
import collections
import contextlib
import re
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from signal import SIGKILL
from typing import Any, NamedTuple

import proxies
from agents import Agent, Call, Client
from cluster import CLIENT_PORT, FOLLOWER, FOREVER, LEADER, PLAIN_PORT, Cluster

PATHS = ["one", "two", "all", *proxies.OFFSETS]
LOGINS = ["none", "certificate", "password"]
DEADLINES = {"short": 1, "long": 30, "no": 0}
SESSION_TTL, LOCK_TTL = 10, 300
HEAVY_KEYS = 200_000

# More attempts than this, for each second and each stream that the applications hold, are a storm.
STORM_RATE = 2


class Profile(NamedTuple):
    library: str
    path: str
    login: str


class Harm(NamedTuple):
    victim: Profile | None  # None stands for the whole cluster.
    what: str
    is_wrong_result: bool = False  # No timing excuses it, unlike a failure that the client is told of.


def encode(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def under(prefix: str) -> dict[str, Any]:
    return {"key": encode(prefix + "/"), "range_end": encode(prefix + "0")}


def until(condition: Callable[[], bool], seconds: float) -> bool:
    limit = time.monotonic() + seconds
    while not condition() and time.monotonic() < limit:
        time.sleep(0.1)
    return condition()


def establish(orders: list[Callable[[], Call]]) -> list[Call]:
    """Repeats the orders that fail, because a healthy follower of etcd can reject a token that is very new."""
    calls = [order() for order in orders]
    for _ in range(10):
        if not until(lambda: all(call.is_done or call.reports for call in calls), 60):
            break
        if not any(call.error for call in calls):
            return calls
        calls = [order() if call.error else call for order, call in zip(orders, calls)]
    raise RuntimeError(f"clients fail on a healthy cluster: {[call for call in calls if call.error or not (call.is_done or call.reports)]}")


def fill(c: Cluster) -> None:
    """Writes the keys for `heavy_work`, half of them with one lease."""
    c.must(0, "lease/grant", {"ID": 1, "TTL": 3600})
    with ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda first: c.must(0, "kv/txn", {"success": [
            {"request_put": {"key": encode(f"heavy/{i:08}"), "lease": i % 2}} for i in range(first, first + 128)]}), range(0, HEAVY_KEYS, 128)))


@contextlib.contextmanager
def heavy_work(c: Cluster, m: int) -> Iterator[None]:
    def work() -> None:
        c.ask(m, "lease/revoke", {"ID": 1}, 60)  # etcd may report a timeout, and still does the work.
        c.ask(m, "kv/compaction", {"revision": c.must(m, "kv/deleterange", under("heavy"))["header"]["revision"]}, 60)
    with ThreadPoolExecutor() as pool:
        working = pool.submit(work)
        yield
        working.result()


class Fault(NamedTuple):
    who: int
    seconds: float
    strike: Callable[[Cluster, int], contextlib.AbstractContextManager[None]]
    spares_peers: bool = True
    prepare: Callable[[Cluster], None] = lambda c: None


FAULTS = {
    "follower-short-cut": Fault(FOLLOWER, 2.5, lambda c, m: c.cut_off([m])),
    "leader-short-cut": Fault(LEADER, 2.5, lambda c, m: c.cut_off([m])),
    "leader-medium-cut": Fault(LEADER, 4.5, lambda c, m: c.cut_off([m])),  # It outlasts an election, but not a request.
    "leader-cut": Fault(LEADER, 20, lambda c, m: c.cut_off([m])),
    "leader-disk-stall": Fault(LEADER, 20, lambda c, m: c.disks_take([m], FOREVER)),
    "short-no-majority": Fault(FOLLOWER, 8, lambda c, m: c.cut_off(c.members), False),
    "long-no-majority": Fault(FOLLOWER, 60, lambda c, m: c.cut_off(c.members), False),
    "leader-kill": Fault(LEADER, 6, lambda c, m: c.down(m, SIGKILL)),
    "heavy-work": Fault(LEADER, 10, heavy_work, False, fill),
}


class Application:
    """A busy client and a quiet one. They are separate, because the watches of a client share a stream."""

    def __init__(self, profile: Profile, agent: Agent, c: Cluster, victim: int) -> None:
        port = CLIENT_PORT if profile.login == "certificate" else PLAIN_PORT
        urls = ([proxies.url(c, profile.path, port, victim)] if profile.path in proxies.OFFSETS
                else [c.url(m, port) for m in [victim, *c.peers(victim)]][:{"one": 1, "two": 2}.get(profile.path)])
        self.profile = profile
        self.busy, self.quiet = (Client(agent, urls, profile.login) for _ in range(2))
        self.streams: dict[str, Call] = {}


class Episode:
    """The steps are `prepare`, `suffer`, `recover`, `resume` and `review`, so that several clusters can take each at the same time."""

    def __init__(self, c: Cluster, fault: Fault, profiles: list[Profile], agents: dict[str, Agent]) -> None:
        fault.prepare(c)
        leader, self.term = c.await_leader()
        self.c, self.fault, self.prefix = c, fault, f"election/{time.time_ns()}"  # Node's campaigns need this directory.
        self.victim = (leader + fault.who) % len(c.members)
        self.healthy = c.peers(self.victim)[-1]
        self.applications = [Application(profile, agents[profile.library], c, self.victim) for profile in profiles]
        self.writer = Client(agents["go-3.7"], [c.url(self.healthy)], "certificate")
        self.requests: list[tuple[Profile, str, str, Call]] = []
        self.newer: dict[str, Call] = {}
        self.is_over = threading.Event()
        self.ticker = threading.Thread(target=self.tick, daemon=True)
        self.attempts: collections.Counter[tuple[int, str]] = collections.Counter()

    def clients(self) -> list[Client]:
        return [self.writer, *(client for a in self.applications for client in (a.busy, a.quiet))]

    def put(self, name: str) -> str:
        return str(self.c.must(self.healthy, "kv/put", {"key": encode(f"{self.prefix}/{name}")})["header"]["revision"])

    def read(self, directory: str) -> dict[str, Any]:
        found = self.c.must(self.healthy, "kv/range", under(f"{self.prefix}/{directory}")).get("kvs", [])
        return {base64.b64decode(kv["key"]).decode(): kv for kv in found}

    def holders(self, request: str) -> None:
        """Writes or deletes a key in each lock, for which its application must wait."""
        self.c.must(self.healthy, "kv/txn", {"success": [
            {request: {"key": encode(f"{self.prefix}/locks/{i}/0")}} for i in range(len(self.applications))]})

    def tick(self) -> None:
        while not self.is_over.wait(0.5):
            self.writer.order("put", f"{self.prefix}/watched/busy", 1, "x")

    def count_attempts(self) -> collections.Counter[tuple[int, str]]:
        pattern = r'(?m)^grpc_server_started_total\{.*grpc_method="(\w+)",grpc_service="(?!grpc).* (\S+)$'  # The health service has a Watch too.
        return collections.Counter({(m, method): int(float(count)) for m in self.c.members
                                    for method, count in re.findall(pattern, self.c.request(m, "GET", "/metrics", seconds=60))})

    def prepare(self) -> None:
        establish([client.connect for client in self.clients()])
        establish([partial(client.order, "get", "x", 0) for client in self.clients()])
        self.holders("request_put")
        orders = {(a, name): order for i, a in enumerate(self.applications) for name, order in {
            "busy watch": partial(a.busy.order, "watch", f"{self.prefix}/watched/busy", "plain"),
            "quiet watch": partial(a.quiet.order, "watch", f"{self.prefix}/watched/quiet", "plain"),
            "quiet watch that requires a leader": partial(a.quiet.order, "watch", f"{self.prefix}/watched/quiet", "strict"),
            "lock": partial(a.quiet.order, "lock", LOCK_TTL, f"{self.prefix}/locks/{i}"),
            "session": partial(a.busy.order, "session", SESSION_TTL)}.items()}
        for (a, name), call in zip(orders, establish(list(orders.values()))):
            a.streams[name] = call
        until(lambda: len(self.read("locks")) >= 2 * len(self.applications), 5)
        self.ticker.start()
        time.sleep(1.5)
        self.c.must(self.healthy, "kv/compaction", {"revision": self.put("other")})
        self.attempts = self.count_attempts()
        time.sleep(1)

    def send(self, a: Application, deadline: str, when: str) -> None:
        key = f"{self.prefix}/writes/{len(self.requests)}"

        def overwrite(error: str) -> None:
            if not (a.profile.library == "jetcd" and "TimeoutException" in error):  # It cannot cancel, so its call goes on.
                self.newer[key] = self.writer.order("put", key, 30, "new")
        put = a.busy.order("put", key, DEADLINES[deadline], "old", when_failed=overwrite if self.fault.spares_peers else None)
        get = a.busy.order("get", key, DEADLINES[deadline])
        self.requests += [(a.profile, f"put with {deadline} deadline {when}", key, put), (a.profile, f"get with {deadline} deadline {when}", "", get)]

    def volley(self, when: str) -> None:
        for deadline in DEADLINES:
            for a in self.applications:
                self.send(a, deadline, when)
            time.sleep(0.3)

    def suffer(self) -> None:
        with self.fault.strike(self.c, self.victim):
            begun = time.monotonic()
            self.volley("at the start")
            for at in (1.5, 3.5, 10, 17, 40):
                if at < self.fault.seconds:
                    time.sleep(max(0, begun + at - time.monotonic()))
                    self.volley(f"after {at} s")
                    if at == 10 and self.fault.spares_peers:  # A watch that is registered nowhere cannot resume after this.
                        self.c.ask(self.healthy, "kv/compaction", {"revision": self.put("other")})
            time.sleep(max(0, begun + self.fault.seconds - time.monotonic()))

    def recover(self) -> None:
        healed = time.monotonic()
        self.c.await_leader()
        time.sleep(max(1, healed + 5.5 - time.monotonic()))  # Node's circuit breakers stay open for five seconds.

    def resume(self) -> None:
        """A step of its own, so that these requests meet the same load on all clusters, however soon each has recovered."""
        self.is_over.set()
        self.volley("afterwards")

    def review(self) -> dict[Harm, str]:
        """Returns each harm with an example."""
        self.ticker.join()
        self.put("watched/quiet")
        self.holders("request_delete_range")
        versions = {key.rsplit("/")[-1]: int(kv["version"]) for key, kv in self.read("watched").items()}
        until(lambda: all(call.is_done for *_, call in self.requests) and all(call.is_done for call in list(self.newer.values()))
              and all(example for _, example in self.harms_of_streams(versions)), 10)
        harms = dict([*self.harms_of_streams(versions), *self.harms_of_requests(), *self.harms_of_cluster()])
        for client in self.clients():
            client.order("close")
        return harms

    def harms_of_streams(self, versions: dict[str, int]) -> Iterator[tuple[Harm, str]]:
        """The example is empty while a stream may still recover."""
        for a in self.applications:
            for name, call in a.streams.items():
                seen = [int(report) for report in call.reports if report != "ready"]
                if call.error or (name == "lock" and not call.is_done) or max(seen, default=0) < versions.get(name.split()[0], 0):
                    yield Harm(a.profile, f"{name} is lost"), call.error
                if seen != list(range(1, len(seen) + 1)):
                    yield Harm(a.profile, f"{name} skips or repeats events", True), str(seen)

    def harms_of_requests(self) -> Iterator[tuple[Harm, str]]:
        outcomes = [(profile, name, key, call.error if call.is_done else "no response") for profile, name, key, call in self.requests]
        overwritten = {key for key, call in list(self.newer.items()) if call.is_done and not call.error}
        stored = self.read("writes")
        for profile, name, key, error in outcomes:
            if error:
                yield Harm(profile, f"{name} fails"), error
            if key and not error and key not in stored:
                raise RuntimeError(f"an acknowledged {name} of {profile} is lost")
            if key in overwritten and stored[key]["value"] != encode("new"):
                yield Harm(profile, "a failed put overwrites a newer one"), name
            if key in stored and int(stored[key]["version"]) > 1 + (key in self.newer):
                yield Harm(profile, "a put is executed twice", True), name

    def harms_of_cluster(self) -> Iterator[tuple[Harm, str]]:
        attempts: collections.Counter[str] = collections.Counter()
        for (_, method), count in (self.count_attempts() - self.attempts).items():
            attempts[method] += count
        bound = len(self.requests) + STORM_RATE * (self.fault.seconds + 5) * sum(len(a.streams) for a in self.applications)
        yield from ((Harm(None, f"a storm of {method}"), f"{count} calls") for method, count in attempts.items() if count > bound)
        if self.fault.strike is heavy_work and (terms := self.c.await_leader()[1] - self.term):
            yield Harm(None, "an election"), f"{terms} terms"
