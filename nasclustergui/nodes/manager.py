"""Reads how the machines are: from their links and the sampler without waiting, their disks by asking."""

from __future__ import annotations

import threading
from collections.abc import Mapping
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result, checked
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import Hangs, HostKeyChanged, HostKeyUnknown, NasError, NoAnswer
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import Sample
from nasclustergui.core.plan import Step
from nasclustergui.nodes.commands import read_disks
from nasclustergui.nodes.features.machine.read import Machines
from nasclustergui.nodes.model import Link, NodesState, NodeState
from nasclustergui.remote.link import LinkState
from nasclustergui.remote.parallel import gather
from nasclustergui.remote.sampler import LOST, OnSample, Sampler, sample_once
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.waiting import TimeUp, Watch


class NodesManager:
    """The machines of one cluster. Thread-safe. `closely`: what only a closer look at one of them tells."""

    def __init__(self, nodes: SshNodes, sampler: Sampler | None = None) -> None:
        """`sampler`: gives their metrics, where it isn't the usual one."""
        self._nodes = nodes
        self.closely = Machines(nodes)
        self._sampler = sampler or Sampler(nodes)
        self._lock = threading.Lock()
        self._disks: dict[str, tuple[Disk, ...]] = {}

    def start(self, on_sample: OnSample) -> None:
        """Connect and sample from now on; `on_sample(node, sample)` is called from the gathering thread."""
        self._sampler.on_sample = on_sample
        self._sampler.start()

    # ---- steps of plans: see remote.driver.Driver

    def check(self, step: Step, job: Job) -> None:
        """No step has a condition."""
        assert not step.check, step.check

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run on that very node. Raises CommandFailed by the exit status, a NodeError."""
        return checked(node, command, self._nodes[node].run(command, job))

    def follow(self, step: Step, job: Job) -> None:
        """Every command ends with its work."""
        assert not step.follow, step.follow

    def close(self) -> None:
        self._sampler.stop()

    def read(self) -> NodesState:
        """What is known now. Does no I/O and returns at once, so any thread may call it."""
        return self._read({name: feed.sample for name, feed in self._sampler.feeds.items()}, sampled=True)

    def read_once(self, job: Job, gap: float, wait: float) -> NodesState:
        """For one reading without a running sampler: a sample of each node that is connected within `wait` seconds.

        `gap`: seconds between the two looks that a rate needs. Nodes that can't be reached are in the state as such.
        """
        if self._sampler.catch_up():
            return self.read()
        self._nodes.connect_all()
        return self._read(gather({n: partial(_sample, self._nodes[n], gap, wait) for n in self._nodes}, job))

    def _read(self, answers: Mapping[str, Sample | NasError | None], sampled: bool = False) -> NodesState:
        now = wall_time()
        states = tuple(self._state(name, answers.get(name), sampled) for name in self._nodes)
        return NodesState(states, now, {state.name: state for state in states})

    def _state(self, name: str, answer: Sample | NasError | None, sampled: bool) -> NodeState:
        sample = answer if isinstance(answer, Sample) else None
        profile = self._nodes[name].profile
        info, feed = self._nodes.link(name), self._sampler.feeds[name]
        link, error = info.state, info.error
        if link is Link.CONNECTING and error is not None:
            link = Link.LOST  # never reached, and an attempt failed: nobody can tell the difference
        if link is Link.ONLINE and sampled and sample is not None and feed.missed >= LOST:
            hint = _("Look at its console: it may be overloaded, frozen or cut off from the network.")
            link, error = Link.LOST, NoAnswer(name, _("connected, but it does not answer"), hint=hint)
        shown = answer if isinstance(answer, NasError) else error
        return NodeState(
            name,
            profile.host,
            profile.rack,
            link,
            str(shown) if shown else "",
            shown.hint if shown else "",
            sample.at if sample else None,
            sample,
            feed.facts.system,
            feed.facts.kernel,
            feed.facts.cores,
            hangs=isinstance(shown, Hangs),
            untrusted=isinstance(error, HostKeyUnknown | HostKeyChanged),
        )

    def disks(self, job: Job | None = None) -> tuple[Disk, ...]:
        """Places for bricks on the nodes that answer; of a node that doesn't, what it said last."""
        online = [name for name in self._nodes if self._nodes.link(name).state is LinkState.ONLINE]
        nodes = [self._nodes[name] for name in online]
        answers = gather({node.name: partial(read_disks, node, node.profile.rack) for node in nodes}, job)
        with self._lock:
            self._disks.update({name: a for name, a in answers.items() if not isinstance(a, Exception)})
            return tuple(disk for name in self._nodes for disk in self._disks.get(name, ()))


def _sample(node: SshNode, gap: float, wait: float, job: Job) -> Sample | None:
    """As soon as the node is connected; None if it still isn't after `wait` seconds."""
    try:
        with Watch(wait, job) as watch:
            node.link.transport(watch)
    except TimeUp:
        return None
    return sample_once(node, gap, job=job)
