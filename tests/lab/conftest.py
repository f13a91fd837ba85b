"""Fixtures for the lab tests: one lab per test module, and a window connected to it."""

import os
import sys
from collections.abc import Generator, Iterator
from functools import partial
from pathlib import Path

import pytest

if sys.platform == "linux":
    from nasclustergui.cluster.side_effects.watch import OUTAGE_CHECK_VARIABLE
    from nasclustergui.local import profiles
    from nasclustergui.session.session import Session
    from tests.lab import node_logs
    from tests.lab.app import App
    from tests.lab.cluster import Lab, take_down
    from tests.lab.netns import on_hub
    from tests.lab.requirements import lab_name, require_lab, require_programs
    from tests.lab.services.consul import CONSUL_PROGRAMS
    from tests.lab.services.k3s import KUBERNETES
    from tests.lab.shared_window import Lend, SharedWindow
else:  # the lab's modules import fcntl
    collect_ignore_glob = ["test_*.py"]

LOGS = Path(__file__).resolve().parents[1] / "output" / "lab-logs"


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "workstation: only in a pytest that runs in a lab's network")
    config.addinivalue_line("markers", "starts_workstation: starts such a pytest, so only outside of it")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Select the workstation tests in a pytest that runs inside the lab's network, and their launchers outside it."""
    wrong = "starts_workstation" if os.environ.get("NAS_LAB_PROFILE") else "workstation"
    elsewhere = [item for item in items if item.get_closest_marker(wrong)]
    if elsewhere:
        config.hook.pytest_deselected(items=elsewhere)
        items[:] = [item for item in items if item not in elsewhere]


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Save the nodes' logs for a failed test, and add their location to its report."""
    report = yield
    if report.failed and sys.platform == "linux":
        for name in node_logs.labs_of_this_process():
            note = node_logs.keep_for_test(name, item.name, LOGS)
            if hasattr(report.longrepr, "addsection"):  # unlike a report section, this is included in the JUnit file
                report.longrepr.addsection("Logs of the lab's nodes", note)
            else:
                report.sections.append(("Logs of the lab's nodes", note))
    return report


@pytest.fixture(autouse=True)
def _outage_check(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Save CI two readings for each command, unless the test is long or its module sets CHECKS_OUTAGES."""
    if not request.node.get_closest_marker("long") and not getattr(request.module, "CHECKS_OUTAGES", False):
        monkeypatch.setenv(OUTAGE_CHECK_VARIABLE, "off")


@pytest.fixture(scope="module")
def cluster(request: pytest.FixtureRequest) -> Iterator[Lab]:
    """A lab for all tests of the module, configured by its LAB constant (the arguments of `Lab.up`)."""
    require_lab()
    if request.module.LAB.get("k3s"):
        require_programs(KUBERNETES)
    if request.module.LAB.get("consul"):
        require_programs(CONSUL_PROGRAMS)
    name = lab_name(request.module.__name__.rpartition("test_")[2].removeprefix("window_").replace("_", "")[:12])
    try:
        yield Lab.up(name=name, **{"shell": "/bin/sh", **request.module.LAB})  # sh starts in half the time of bash
    finally:
        take_down(name)


@pytest.fixture(scope="module")
def one_window(cluster: Lab) -> Iterator[SharedWindow]:
    """Keeps the module's window open between tests."""
    window = SharedWindow()
    yield window
    window.close()


@pytest.fixture
def lend(one_window: SharedWindow, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Lend:
    """Lends the shared window to one test: `with lend(lambda: App.on(…)) as window`."""
    return partial(one_window.lent, request, monkeypatch)


@pytest.fixture
def app(request: pytest.FixtureRequest, cluster: Lab, lend: Lend) -> Iterator[App]:
    """A window connected to the lab: shared if the module sets ONE_WINDOW, otherwise new for each test."""
    opened = partial(App.on, cluster)
    with lend(opened) if getattr(request.module, "ONE_WINDOW", False) else opened() as window:
        yield window


@pytest.fixture
def session(cluster: Lab) -> Iterator[Session]:
    """A session without a window, on the lab's workstation."""
    with on_hub(cluster.name):
        opened = Session(profiles.load_profile(cluster.profile_path))
        yield opened
        opened.close()
