# SPDX-License-Identifier: Apache-2.0
"""Finds the harms that a crowd suffers on some server, but not on the control, which is the last server."""

import argparse
import contextlib
from collections.abc import Callable, Iterable
from concurrent.futures import ThreadPoolExecutor

import proxies
from agents import LIBRARIES, Agent
from cluster import Cluster, tool
from crowd import FAULTS, LOGINS, PATHS, Episode, Fault, Harm, Profile

# Chance decides which member a call reaches. So a harm is tried again, with several copies of its application.
REPEATS, COPIES_MAX, APPLICATIONS_MAX = 3, 8, 25

# Each server has a cluster with authentication (True) and one without.
Clusters = dict[tuple[str, bool], Cluster]


def profiles(turn: int) -> list[Profile]:
    """Covers each pair of library, path and login. Three turns cover each combination."""
    return [Profile(library, path, LOGINS[(i + j + turn) % len(LOGINS)])
            for i, library in enumerate(LIBRARIES) for j, path in enumerate(PATHS)]


def endure(clusters: Clusters, fault: Fault, crowd: list[Profile], agents: dict[str, Agent]) -> dict[str, dict[Harm, str]]:
    """Strikes all clusters at the same time, and returns the harms by server."""
    users = {key: some for key in clusters if (some := [p for p in crowd if (p.login != "none") == key[1]])}
    harms: dict[str, dict[Harm, str]] = {name: {} for name, _ in clusters}
    with ThreadPoolExecutor(len(users)) as pool:
        episodes = list(pool.map(lambda key: Episode(clusters[key], fault, users[key], agents), users))
        for step in (Episode.prepare, Episode.suffer, Episode.recover, Episode.resume):
            list(pool.map(step, episodes))
        for (name, _), found in zip(users, pool.map(Episode.review, episodes)):
            harms[name] |= found
    return harms


def kind(harm: Harm) -> Harm:
    """Unites what differs only by chance. A login matters only to streams, and only if it has a password."""
    if not harm.victim:
        return harm
    library, path, login = harm.victim
    return Harm(Profile(library, "several" if path in ("two", "all", "nginx") else path,
                        login if login == "password" and harm.what.endswith("lost") else ""), harm.what)


def is_postponed(harm: Harm, own: Iterable[Harm], control: Iterable[Harm]) -> bool:
    """Whether the same request of the same application failed more often on the control, though at other times.

    A member that serves for longer is left later by a proxy, which fails requests when it leaves.
    """
    request, is_request, _ = harm.what.partition(" deadline ")

    def failures(harms: Iterable[Harm]) -> int:
        return sum(other.victim == harm.victim and other.what.startswith(request) for other in harms)
    return bool(is_request) and failures(own) < failures(control)


def examine(clusters: Clusters, scenario: str, rounds: int, agents: dict[str, Agent]) -> int:
    """Prints and counts each wrong result, and the other harms that a server has in some round and in each repeat, and the control never."""
    control = list(clusters)[-1][0]
    usual: set[Harm] = set()
    suspects: dict[tuple[str, Harm], str] = {}
    wrong: dict[tuple[str, Harm], str] = {}

    def attempt(names: Iterable[str], crowd: list[Profile]) -> dict[tuple[str, Harm], str]:
        harms = endure({key: c for key, c in clusters.items() if key[0] in {control, *names}}, FAULTS[scenario], crowd, agents)
        print(f"{scenario}: harms of {len(crowd)} applications:", ", ".join(f"{name} {len(found)}" for name, found in harms.items()), flush=True)
        usual.update(map(kind, harms[control]))
        found = {(name, harm): example for name in harms if name != control for harm, example in harms[name].items()}
        wrong.update({(name, harm): example for (name, harm), example in found.items() if harm.is_wrong_result})
        return {(name, harm): example for (name, harm), example in found.items()
                if not harm.is_wrong_result and not is_postponed(harm, harms[name], harms[control])}

    def unusual() -> list[tuple[str, Harm]]:
        return [(name, harm) for name, harm in suspects if kind(harm) not in usual]

    for turn in range(rounds):
        suspects |= attempt([name for name, _ in clusters], profiles(turn))
    for _ in range(REPEATS):
        if not (doubts := unusual()):
            break
        print(f"  repeating {len(doubts)} that {control} lacks, such as", *(describe(*key, suspects[key]) for key in doubts[:8]), sep="\n    ")
        victims = sorted({p for _, harm in doubts for p in ([harm.victim] if harm.victim else profiles(0))})
        again = attempt(dict(doubts), victims * min(COPIES_MAX, max(1, APPLICATIONS_MAX // len(victims))))
        suspects = {key: again[key] for key in doubts if key in again}
    counted = wrong | {key: suspects[key] for key in unusual()}
    for key, example in counted.items():
        print(f"  HARM on {describe(*key, example)}", flush=True)
    return len(counted)


def describe(server: str, harm: Harm, example: str) -> str:
    return f"{server}: {', '.join(harm.victim or ['all clients'])}: {harm.what}: {example[-120:] or 'it stays silent'}"


def count(options: argparse.Namespace, start: Callable[[contextlib.ExitStack, str, int], Cluster]) -> int:
    """Runs all rounds. `start` makes a cluster of the named server, on the network with the given number."""
    with contextlib.ExitStack() as stack:
        keys = [(name, is_closed) for name in options.servers for is_closed in (False, True)]
        clusters = {key: start(stack, key[0], net) for net, key in enumerate(keys)}
        agents = {library: stack.enter_context(contextlib.closing(Agent(library, f"{options.logs or tool('')}/{library}.log")))
                  for library in LIBRARIES}
        for (_, is_closed), c in clusters.items():
            c.await_leader()
            proxies.start(c)
            if is_closed:
                c.require_login()
        endure(clusters, Fault(0, 2, lambda c, m: contextlib.nullcontext()), profiles(0), agents)  # This warms up.
        total = sum(examine(clusters, scenario, options.rounds, agents) for scenario in options.only)
    print(f"{total} wrong results, or harms that the control's clients are spared")
    return total
