# SPDX-License-Identifier: Apache-2.0
"""Lets the crowd and real programs live through the procedures of the manual, and compares their beliefs with the store."""

import argparse
import contextlib
import itertools
import os
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from functools import partial

import harms
import procedures
import programs
import proxies
from agents import LIBRARIES, Agent, Call
from cluster import Cluster, tool
from crowd import LOCK_TTL, SESSION_TTL, Application, encode, establish, until
from programs import Program, Refusal

PROCEDURES = ["migration", "upgrade", "replacement", "takeover", "restore"]

# The libraries of gRPC wait for up to two minutes between attempts to connect.
RECOVERY_SECONDS = 150


def persist(attempt: Callable[[], None]) -> str:
    """Repeats an attempt until it succeeds. Returns its last refusal if the time is over first."""
    limit = time.monotonic() + RECOVERY_SECONDS
    while True:
        try:
            attempt()
            return ""
        except Refusal as refusal:
            if time.monotonic() > limit:
                return str(refusal)
        time.sleep(0.5)


def agree(program: Program) -> None:
    belief, truth = program.belief(), program.truth()
    if belief != truth:
        raise Refusal(f"it believes {sorted(belief.items() - truth.items())}, but the store has {sorted(truth.items() - belief.items())}")


class CrowdProgram:
    """An application of the crowd, as a `Program`. It has a watch, a session, and a wait for a lock that is never released.

    It starts again whatever its library reports as failed, as a careful program does. So it is wrong only if it is told nothing.
    """

    numbers = itertools.count()

    def __init__(self, c: Cluster, application: Application) -> None:
        number = next(self.numbers)
        self.c, self.application, self.key = c, application, f"crowd/{number}/watched"
        self.ttl = SESSION_TTL + 1 + number  # It tells this session's lease from the others.
        lock = f"election/{number}"
        c.must(0, "kv/put", {"key": encode(f"{lock}/0")})
        self.orders: dict[str, Callable[[], Call]] = {
            "watch": partial(application.quiet.order, "watch", self.key, "plain"),
            "lock": partial(application.quiet.order, "lock", LOCK_TTL, lock),
            "session": partial(application.busy.order, "session", self.ttl)}
        establish([application.busy.connect, application.quiet.connect])
        application.streams = dict(zip(self.orders, establish(list(self.orders.values()))))

    def renew(self) -> None:
        streams = self.application.streams
        streams |= {name: self.orders[name]() for name, call in streams.items() if call.error}
        if waiting := [name for name, call in streams.items() if not call.reports]:
            raise Refusal(f"it cannot begin: {', '.join(waiting)}")

    def change(self, step: int) -> None:
        self.renew()
        put = self.application.busy.order("put", self.key, 5, step)
        if not until(lambda: put.is_done, 30) or put.error:
            raise Refusal(f"a put fails: {put.error or 'no response'}")

    def belief(self) -> programs.Facts:
        self.renew()
        streams = self.application.streams
        versions = [report for report in streams["watch"].reports if report != "ready"]
        # A program reads the key when it begins a watch.
        return {"version": versions[-1] if versions else self.version(), "has a session": "True", "has the lock": str(streams["lock"].is_done)}

    def truth(self) -> programs.Facts:
        leases = self.c.must(0, "lease/leases", {}).get("leases", [])
        has_session = any(int(self.c.must(0, "lease/timetolive", lease).get("grantedTTL", 0)) == self.ttl for lease in leases)
        return {"version": self.version(), "has a session": str(has_session), "has the lock": "False"}

    def version(self) -> str:
        return str(self.c.must(0, "kv/range", {"key": encode(self.key)}).get("kvs", [{}])[0].get("version"))


class Rehearsal:
    """One cluster, whose programs are never restarted. So each procedure meets what the earlier ones have left."""

    def __init__(self, c: Cluster, agents: dict[str, Agent]) -> None:
        self.c, self.steps = c, itertools.count(1)
        c.await_leader()
        proxies.start(c)
        self.programs = programs.start(c) | {", ".join(profile): CrowdProgram(c, Application(profile, agents[profile.library], c, 0))
                                             for profile in harms.profiles(0) if profile.login != "password"}

    def ask(self, question: Callable[[Program], None]) -> dict[str, str]:
        with ThreadPoolExecutor(len(self.programs)) as pool:
            answers = pool.map(lambda program: persist(partial(question, program)), self.programs.values())
            return {name: answer for name, answer in zip(self.programs, answers) if answer}

    def review(self) -> dict[str, str]:
        """Returns what is wrong with each program, before or after a change. The change could hide an outdated belief."""
        self.c.await_leader()
        step = next(self.steps)
        return self.ask(agree) or self.ask(lambda program: program.change(step)) or self.ask(agree)

    def work(self) -> None:
        step = next(self.steps)
        if wrong := self.ask(lambda program: program.change(step)) or self.ask(agree):
            raise RuntimeError(f"programs fail on a healthy cluster: {wrong}")

    def plan(self, program: str, previous: str) -> Iterator[tuple[str, Callable[[], None]]]:
        c = self.c
        if c.programs[0] != program:
            yield "migration", partial(procedures.migrate, c, program, self.work)
        if previous != program:
            yield "upgrade", partial(procedures.install, c, previous)  # The way back.
        yield "upgrade", partial(procedures.install, c, program)
        yield "replacement", partial(procedures.replace, c)
        yield "takeover", partial(procedures.take_over, c)
        if procedures.can_restore(program):
            yield "restore", partial(procedures.restore, c, self.work)


def count(options: argparse.Namespace, start: Callable[[contextlib.ExitStack, str, int, list[str]], Cluster]) -> int:
    """Rehearses with one server after another, and returns the number of wrong programs. A migration begins on the last server."""
    *_, (control, *_) = options.servers.values()
    total = 0
    for net, (name, (program, *_)) in enumerate(options.servers.items()):
        with contextlib.ExitStack() as stack:
            c = start(stack, name, net, [control if "migration" in options.only else program])
            rehearsal = Rehearsal(c, {library: stack.enter_context(contextlib.closing(
                Agent(library, os.path.join(options.logs or tool(""), f"{library}.log")))) for library in LIBRARIES})
            rehearsal.work()
            for procedure, carry_out in rehearsal.plan(program, program if program == control else options.previous or program):
                if procedure not in options.only:
                    continue
                began = time.monotonic()
                carry_out()
                ended = time.monotonic()
                wrong = rehearsal.review()
                print(f"{name}: {procedure} took {ended - began:.0f} s. {time.monotonic() - ended:.0f} s later,"
                      f" {len(rehearsal.programs) - len(wrong)} of {len(rehearsal.programs)} programs agree with the store", flush=True)
                for victim, what in wrong.items():
                    print(f"  WRONG: {victim}: {what}", flush=True)
                    del rehearsal.programs[victim]
                total += len(wrong)
    return total
