"""Every public Python name of earlier releases still works.

`tests/recorded/released_python.txt` lists them as "module:name", "module:Class.member", each with its parameters.
"""

from __future__ import annotations

import inspect
import subprocess
import sys
from dataclasses import replace
from importlib import import_module
from pathlib import Path

import pytest

from nasclustergui.deprecated import _table
from tests.support.source import PACKAGE

pytestmark = pytest.mark.extended

RELEASED = (Path(__file__).parents[2] / "recorded" / "released_python.txt").read_text("utf-8").splitlines()


def missing_part(line: str) -> str:
    """Return what no longer exists of one line of the list, or ""."""
    path, _parenthesis, parameters = line.removesuffix(")").partition("(")
    module, _colon, qualified_name = path.partition(":")
    name, _dot, member = qualified_name.partition(".")
    target = owner = getattr(import_module(f"nasclustergui.{module}"), name, None)
    if not hasattr(import_module(f"nasclustergui.{module}"), name):
        return "the name"
    key = f"{getattr(owner, '__module__', '').removeprefix('nasclustergui.')}:{getattr(owner, '__name__', '')}"
    if module == "subsystem":  # A package; its aliases are listed under the public name
        key = f"{module}:{key.partition(':')[2]}"
    if member:
        is_declared = any(member in inspect.get_annotations(base) for base in owner.__mro__)
        if not hasattr(owner, member) and not is_declared:
            return "the member"
        member = _table()["members"].get(key, {}).get(member, member)
        target = getattr(owner, member, None)
        key += f".{member}"
    if not parameters:
        return ""
    current = inspect.signature(target).parameters
    renamed = _table()["keywords"].get(key, {})
    return ", ".join(old for old in parameters.split(", ") if renamed.get(old, old) not in current)


def test_every_released_name_exists() -> None:
    import_module("nasclustergui.ui.parts").Tree  # noqa: B018 (installs all aliases)
    assert {line: part for line in RELEASED if (part := missing_part(line))} == {}


def test_every_renamed_module_level_name_resolves() -> None:
    for module, names in _table()["names"].items():
        for name in names:
            assert hasattr(import_module(f"nasclustergui.{module}"), name), f"{module}:{name}"


def test_earlier_fields_and_keywords_work() -> None:
    from nasclustergui.core.events import Severity
    from nasclustergui.core.plan import Consequence, Meaning, Plan
    from nasclustergui.subsystem import OnNode

    assert Meaning is Consequence
    consequences = (Meaning(Severity.INFO, "The bell is silenced"),)
    plan = Plan("Silence", "lab", (), meaning=consequences)
    assert plan.consequences == plan.meaning == consequences
    assert replace(plan, meaning=()).consequences == ()
    component = OnNode("node1", said="Bell rings")._replace(more="since noon")
    assert (component.status_text, component.said, component.status_detail) == ("Bell rings",) * 2 + ("since noon",)


def test_override_under_an_earlier_name_is_called() -> None:
    from nasclustergui.core.job import Job
    from nasclustergui.core.plan import Meaning  # noqa: F401 (installs the aliases)

    class ShoutingJob(Job):
        def find(self, text, data):
            super().find(text.upper(), data)

    job = ShoutingJob("Ring")
    job.set_result_summary("rings", {})
    plain = Job("Ring")
    plain.set_result_summary("RINGS", {})
    assert job.result_text == plain.result_text


def test_unknown_names_still_fail() -> None:
    with pytest.raises(ModuleNotFoundError):
        import_module("nasclustergui.ui.no_such_module")
    assert not hasattr(import_module("nasclustergui.core.plan"), "NoSuchName")
    assert not hasattr(import_module("nasclustergui.ui.cell"), "NoSuchName")


def test_the_application_uses_no_deprecated_name() -> None:
    script = (
        "import importlib, pkgutil, sys, nasclustergui\n"
        "nasclustergui.adds_aliases_on_import = False\n"
        "for module in pkgutil.walk_packages(nasclustergui.__path__, 'nasclustergui.'):\n"
        "    if module.name != 'nasclustergui.deprecated':\n"
        "        importlib.import_module(module.name)\n"
        "sys.exit('nasclustergui.deprecated' in sys.modules)"
    )
    assert subprocess.run([sys.executable, "-c", script], cwd=PACKAGE.parent, check=False).returncode == 0


def test_script_that_imports_only_current_names_gets_earlier_members_and_keywords() -> None:
    script = (
        "from nasclustergui.core.events import Problem, Severity\n"
        "from nasclustergui.session.session import Session\n"
        "from nasclustergui.ui.tables.cell import Cell\n"
        "assert Problem('key', Severity.INFO, 'Title', quiet='Muted').quiet == 'Muted'\n"
        "assert Cell('node1', sub='leader').secondary_text == 'leader'\n"
        "assert callable(Session.of)\n"
    )
    subprocess.run([sys.executable, "-c", script], cwd=PACKAGE.parent, check=True)


def test_every_module_with_aliases_installs_them_last() -> None:
    for path in (*_table()["members"], *_table()["keywords"]):
        module = import_module(f"nasclustergui.{path.partition(':')[0]}")
        assert inspect.getsource(module).endswith("deprecated_names(__name__)\n"), path


def test_earlier_colour_roles_work() -> None:
    from nasclustergui.ui.theme.manager import role_color

    assert role_color("text2") == role_color("text_secondary")
    assert role_color("text3") == role_color("text_muted")


def test_page_overrides_under_earlier_names_are_called() -> None:
    service_page = import_module("nasclustergui.ui.page").ServicePage

    class BellPage(service_page):  # type: ignore[misc, valid-type]
        def jump(self) -> str:
            return "jumped"

    assert BellPage.on_playback_seek(None) == "jumped"


def test_objects_that_a_session_offers_keep_their_earlier_names() -> None:
    from nasclustergui.core.errors import InvalidInput
    from nasclustergui.core.job import Job
    from nasclustergui.core.plan import Plan
    from nasclustergui.execution.executor import Executor
    from nasclustergui.execution.guard import NullLockGuard
    from nasclustergui.recording.playback import Playback

    job = Job("Ring")
    guard = NullLockGuard("There is no store.")
    guard.hold(Plan("Ring", "lab", ()), job, 0.0).check(job)
    with pytest.raises(InvalidInput):
        guard.plan_break("lab")
    assert Executor.check is Executor.require_runnable
    assert Playback.answer is Playback.latest_answer
    renamed = _table()["keywords"]["execution.executor:Executor.run"]
    assert {renamed["confirmed"], renamed["wait_lock"]} <= inspect.signature(Executor.run).parameters.keys()


def test_nodes_and_stores_keep_their_earlier_names() -> None:
    from nasclustergui.keyvalue.cluster_lock.guard import StoreLockGuard
    from nasclustergui.keyvalue.cluster_lock.lock import ClusterLockHandle
    from nasclustergui.remote.consul.kv import ConsulStore
    from nasclustergui.remote.etcd.client import EtcdClient
    from nasclustergui.remote.ssh.nodes import SshNodes

    assert SshNodes.link is SshNodes.link_info
    assert SshNodes.listen is SshNodes.add_connection_listener
    assert StoreLockGuard.hold is StoreLockGuard.acquire
    assert StoreLockGuard.plan_break is StoreLockGuard.plan_break_lock
    assert ClusterLockHandle.check is ClusterLockHandle.ensure_held
    for store in (EtcdClient, ConsulStore):
        assert store.count is store.count_and_revision
        assert store.lease is store.grant_lease
