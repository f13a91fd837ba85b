"""Runs the whole command line against generated clusters: every function that reads the cluster returns an example of
its return type.

Such functions are recognized only by their `job` parameter, so they can move or change their type without affecting
this module.
"""

import functools
import importlib
import importlib.util
import inspect
import itertools
import json
import socket
import sys
from annotationlib import Format, get_annotations
from argparse import Namespace
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, nullcontext, redirect_stderr, redirect_stdout
from dataclasses import replace
from io import StringIO
from pathlib import Path
from types import FunctionType
from typing import Any, TypeVar, get_args, get_origin
from unittest.mock import Mock

import pytest

from nasclustergui import __main__ as program
from nasclustergui import registry
from nasclustergui.cli import arguments, session
from nasclustergui.cluster.reboot import cli as reboot_cli
from nasclustergui.cluster.side_effects.watch import SideEffectWatch
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import EtcdProfile, NodeProfile, Profile
from nasclustergui.execution.executor import Executor
from nasclustergui.execution.plan_run import PlanRun
from nasclustergui.local.paths import clusters_dir
from nasclustergui.local.profile_toml import format_profile
from nasclustergui.machines.details.read import MachineInspector
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import WatchEvent, WatchState
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.discovery import discovery_modules
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLease, HeldLeaseKind
from nasclustergui.subsystems.etcd.manager import EtcdManager
from nasclustergui.subsystems.etcd.service import EtcdService
from tests.recorded.examples import NAME, PACKAGE, Examples, hints

PROFILE = Profile(
    NAME,
    tuple(NodeProfile(name, f"10.0.0.{n}") for n, name in enumerate((NAME, "node1", "node2", "node3", "node4"), 1)),
    balancers=("node1", "node2"),
    etcd=EtcdProfile(("http://10.0.0.1:2379",)),
)
REAL = (Executor, PlanRun)  # Their methods take a job, but only call the drivers.
# These take a job, but only combine the other readings.
COMBINING = (Session.read_all, Session.read_probed_subsystems, Session.read_all_with_details, Session.add_probe_results)
NO_READERS = ("__init__", "__repr__", "wake_on_cancel", "time_limited_job")  # They take a job, but read nothing.
OPENED = session.open_session


class Offline:
    """Runs commands offline. Each seed generates a different cluster."""

    def __init__(self, patch: pytest.MonkeyPatch, *, generates_backup_jobs: bool = True) -> None:
        """Patch the application until `patch` is undone. Files are written under the test's HOME.

        With `generates_backup_jobs`, functions whose `job` is a backup job return examples too. That reaches all JSON
        fields, but replaces the jobs of a state that a test has built.
        """
        self._generates_backup_jobs = generates_backup_jobs
        self._is_active = False
        patch.setattr(self, "_is_active", True)
        self.examples = Examples(0)
        self._fault: BaseException | None = None
        self._meanwhile: Callable[[], object] = bool
        self._file = clusters_dir() / f"{NAME}.toml"
        self._file.parent.mkdir(parents=True)
        for module_name in _command_line_modules():
            importlib.import_module(module_name)
        importlib.import_module("nasclustergui.local.toml_edit")
        importlib.import_module("nasclustergui.subsystems.logs.external")
        importlib.import_module("nasclustergui.subsystems.share.failover.arguments")
        importlib.import_module("nasclustergui.subsystems.balancer.impact")
        importlib.import_module("nasclustergui.subsystems.balancer.lifecycle")
        importlib.import_module("nasclustergui.subsystems.balancer.node_status")
        for subsystem, hook in itertools.product(registry.subsystems(), ("objects", "endpoints", "copies")):
            if importlib.util.find_spec(module_name := f"{PACKAGE}.subsystems.{subsystem.id}.{hook}"):
                importlib.import_module(module_name)
        Session(PROFILE).managers()  # Import the lazily loaded modules.
        discovery_modules()
        hints.cache_clear()  # More modules may now be available for resolving types.
        for name, module in list(sys.modules.items()):
            if name.startswith(f"{PACKAGE}."):
                self._patch_readers(module, patch)
        whole = functools.cache(arguments.build_parser)  # Building the parser is slow.
        patch.setattr(arguments, "build_parser", lambda json=False, _words=None: whole(json))
        patch.setattr(socket.socket, "connect", Mock(side_effect=OSError("Nothing here may reach out.")))
        # Two generated states have nothing in common, so comparing them would find outages at random.
        patch.setattr(session, "_observe_plan", lambda *_arguments: nullcontext())
        patch.setattr(SideEffectWatch, "observe", lambda *_arguments: nullcontext())
        patch.setattr(Executor, "announce_closing", lambda _executor, plan, _job: plan)  # Not an example plan.
        patch.setattr(SshNodes, "connect_all", Mock())
        patch.setattr(SshNodes, "connect_separately", Mock())
        patch.setattr(MachineInspector, "cached_details", self._fake_reader(MachineInspector.cached_details))
        patch.setattr(EtcdClient, "watch_prefix", self._watch)
        patch.setattr(reboot_cli, "RETRY_INTERVAL", 0.0)
        patch.setattr(Session, "read_all", self._partly_failing(Session.read_all))
        patch.setattr(EtcdService, "manager", lambda service: self._etcd(service._cluster))

    def run(
        self,
        words: Sequence[str],
        seed: int = 0,
        *,
        fault: BaseException | None = None,
        meanwhile: Callable[[], object] = bool,
    ) -> tuple[int, str]:
        """Run a command and return its exit status and output.

        `fault` is raised instead of connecting. `meanwhile` is called whenever the cluster is read.
        """
        self.examples = Examples(seed)
        self._fault = fault
        self._meanwhile = meanwhile
        self._file.write_text(format_profile(PROFILE), encoding="utf-8")
        with redirect_stdout(StringIO()) as out, redirect_stderr(StringIO()):
            try:
                status = program.main(words)
            except SystemExit as ended:
                status = int(ended.code or 0)
        return status, out.getvalue()

    def _patch_readers(self, holder: Any, patch: pytest.MonkeyPatch) -> None:
        """Replace the reading functions and the connection in a module or class."""
        for name, value in list(vars(holder).items()):
            if value is OPENED:
                patch.setattr(holder, name, self._opened)
            elif isinstance(value, FunctionType) and name not in NO_READERS and _is_reader(value):
                if self._generates_backup_jobs or _annotations(value).get("job") != "BackupJob":
                    patch.setattr(holder, name, self._fake_reader(value))
            elif inspect.isclass(value) and value.__module__ == getattr(holder, "__name__", "") and value not in REAL:
                self._patch_readers(value, patch)

    def _fake_reader(self, real: Callable[..., Any]) -> Callable[..., Any]:
        @functools.wraps(real)
        def read(*given: Any, **named: Any) -> Any:
            if not self._is_active:  # A module that was first imported during the test has kept the fake.
                return real(*given, **named)
            self._meanwhile()
            kind = hints(real)["return"]
            # A generic function returns what its parser argument does; without one, it only delegates.
            if _is_generic(kind):
                parser = next((f for f in given if isinstance(f, FunctionType) and "return" in _annotations(f)), None)
                if parser is None:
                    return real(*given, **named)
                kind = _substitute(kind, hints(parser)["return"])
            return self.examples.of(kind)

        return read

    def _partly_failing(self, real: Callable[[Session, Job], ClusterState]) -> Callable[[Session, Job], ClusterState]:
        """Make part of the cluster unreadable on every other call."""
        turns = itertools.cycle((True, False))

        def read_all(session: Session, job: Job) -> ClusterState:
            state = real(session, job)
            return state if next(turns) else replace(state, read_errors={"gluster": NasError("x", hint="x")})

        return read_all

    @contextmanager
    def _opened(self, _options: Namespace) -> Iterator[Session]:
        if self._fault is not None:
            raise self._fault
        session = Session(PROFILE)
        session.file = self._file
        try:
            yield session
        finally:
            session.close()

    def _etcd(self, session: Session) -> EtcdManager:
        client = object.__new__(EtcdClient)  # __init__ would connect.
        client.profile = PROFILE.etcd
        manager = EtcdManager(client, PROFILE.node_names_by_host, session.nodes)
        manager.store.held_leases.add(HeldLease(HeldLeaseKind.LOCK, NAME, Mock(id=7, lost=True), NAME.encode(), 5))
        return manager

    def _watch(
        self, _prefix: str, on_events: Callable[..., Any], on_state: Callable[..., Any], *_: Any, **__: Any
    ) -> Any:
        for _time in range(3):  # A later state may report a gap after the first.
            on_state(self.examples.of(WatchState))
        on_events((self.examples.of(WatchEvent),))
        return Mock()


def _command_line_modules() -> Iterator[str]:
    """Yield the names of all modules of the command line, including those in the folders of features."""
    root = Path(program.__file__).parent
    for file in sorted(root.rglob("*.py")):
        parts = file.relative_to(root.parent).with_suffix("").parts
        if {"cli", "console", "parser"} & set(parts):
            yield ".".join(parts).removesuffix(".__init__")


@functools.cache
def _is_reader(function: FunctionType) -> bool:
    words = function.__module__.split(".")
    ours = words[0] == PACKAGE and not {"cli", "console"} & set(words)
    return ours and function not in COMBINING and "job" in _annotations(function)


def _annotations(function: FunctionType) -> dict[str, str]:
    return get_annotations(function, format=Format.STRING)


def _is_generic(kind: Any) -> bool:
    return isinstance(kind, TypeVar) or any(map(_is_generic, get_args(kind)))


def _substitute(kind: Any, found: Any) -> Any:
    if isinstance(kind, TypeVar):
        return found
    return get_origin(kind)[tuple(_substitute(part, found) for part in get_args(kind))] if get_args(kind) else kind


def documents(text: str) -> list[Any]:
    """Parse concatenated JSON values. Raises ValueError for anything else."""
    found = []
    rest = text.strip()
    while rest:
        value, end = json.JSONDecoder().raw_decode(rest)
        found.append(value)
        rest = rest[end:].lstrip()
    return found
