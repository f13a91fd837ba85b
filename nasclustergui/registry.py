"""Everything that the program manages, in the order of the sidebar: a new subsystem is one line here.

Nothing of a subsystem is loaded before it is needed: the window is painted first, a command loads what it uses.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.i18n import _

if TYPE_CHECKING:
    from nasclustergui.core.profile import Profile
    from nasclustergui.subsystem import Subsystem


class Entry(NamedTuple):
    """A subsystem, or a page of the whole cluster.

    Attributes:
        id: of the page, and of the subsystem where `package` says nothing else. icon, title: in the sidebar.
        package: where the subsystem lives; its `subsystem.py` has the SUBSYSTEM. "" for a page of the whole cluster.
        commands: what its word of the command line does, for the help; "": it has none. page: it has one.
        profile: its `profile_form.py` has a PART of the profile's form.
    """

    id: str
    icon: str = ""
    title: str = ""
    package: str = ""
    commands: str = ""
    page: bool = True
    profile: bool = False

    @property
    def word(self) -> str:
        """Of the command line, and the subsystem's id."""
        return self.package.rpartition(".")[2]


LINE = Entry("")  # parts the sidebar
MORE: list[Entry] = []  # subsystems from outside of this package; put in before the window opens


def entries() -> tuple[Entry, ...]:
    """All of them, titled in the active language."""
    here = "nasclustergui.subsystems"
    volumes = _("volumes and the pool: list, create, heal, snapshots, peers …")
    keys = _("keys, locks, members, users of etcd")
    figures = _("Prometheus: questions, rules, silences, dashboards for Grafana …")
    balancers = _("load balancers: create, change, drain servers, virtual addresses …")
    return (
        Entry("overview", "layout-dashboard", _("Overview")),
        Entry("nodes", "server", _("Nodes")),
        Entry("gluster", "database", _("Distributed Storage"), f"{here}.gluster", volumes),
        Entry("balancer", "scale", _("Load Balancer"), f"{here}.balancer", balancers, profile=True),
        Entry(
            "docker",
            "container",
            _("Container Orchestration"),
            f"{here}.docker",
            _("Docker: services, stacks, containers …"),
        ),
        Entry("config", "sliders-horizontal", _("Configuration"), f"{here}.etcd", keys, profile=True),
        Entry("monitoring", "activity", _("Monitoring"), f"{here}.monitoring", figures),
        Entry("terminal", package=f"{here}.terminal", page=False),
        Entry("logs", "scroll-text", _("Logs"), f"{here}.logs", _("have one node keep the logs of all")),
        Entry(
            "scaling",
            "trending-up",
            _("Scaling"),
            f"{here}.scaling",
            _("policies by which services get more tasks or fewer, and what came of them"),
        ),
        *MORE,
        LINE,
        Entry("alerts", "bell", _("Alerts")),
        Entry("timeline", "history", _("Timeline")),
        Entry("audit", "list-checks", _("Audit log")),
    )


def services() -> tuple[tuple[Entry, Subsystem[Any, Any]], ...]:
    return tuple((entry, _subsystem(entry.package)) for entry in entries() if entry.package)


def subsystems() -> tuple[Subsystem[Any, Any], ...]:
    return _subsystems(*MORE)


@cache
def _subsystems(*_more: Entry) -> tuple[Subsystem[Any, Any], ...]:
    """Asked for many times a second; `entries` would translate all titles each time."""
    return tuple(subsystem for _entry, subsystem in services())


@cache
def _subsystem(package: str) -> Subsystem[Any, Any]:
    found: Subsystem[Any, Any] = import_module(f"{package}.subsystem").SUBSYSTEM
    return found


def views(profile: Profile) -> Iterator[tuple[Subsystem[Any, Any], Any]]:
    """Those that the cluster has, each with its package `page`.

    That has `make`, which gives a `ui.page.ServicePage` for a session and the window's jobs, and where there is more to
    do than fits the page a `FLOW`, a `ui.flow.Flow` for session, jobs and window.
    """
    for entry, subsystem in services():
        if subsystem.absent(profile) is None:
            yield subsystem, import_module(f"{entry.package}.page")


def load_pages() -> None:
    """Import all of them, so that no page is loaded while the window answers to somebody."""
    for entry in entries():
        if entry.package:
            import_module(f"{entry.package}.page")


def profile_parts() -> list[type]:
    """What subsystems ask in the form of a profile: each a `ui.profile_part.ProfilePart`."""
    return [import_module(f"{entry.package}.profile_form").PART for entry in entries() if entry.profile]


def present(profile: Profile) -> tuple[Subsystem[Any, Any], ...]:
    return tuple(each for each in subsystems() if each.absent(profile) is None)
