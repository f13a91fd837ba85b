"""The Keys tab on three real Consul servers that lose their leader and their quorum."""

from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from types import SimpleNamespace

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.keyvalue.section import KeyReader
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.ui.jobs.runner import JobRunner
from tests.support.real_stores import PATIENCE, put_patiently, running_servers


@pytest.mark.long
def test_tree_follows_a_new_leader_and_is_marked_stale_without_quorum(qtbot: QtBot, tmp_path: Path) -> None:
    def wait_until(condition: Callable[[], object]) -> None:
        qtbot.waitUntil(lambda: bool(condition()), timeout=round(PATIENCE * 1000))

    with running_servers(StoreKind.CONSUL, tmp_path) as servers, closing(servers.connect()) as store:
        keyspace = ConsulKeySpace(SimpleNamespace(key_value_store=lambda _datacenter: store))
        reader = KeyReader(
            Profile("lab", ()), JobRunner(), lambda: keyspace, location=keyspace.location, page_id="consul"
        )
        keys = KeysSection(reader)
        qtbot.addWidget(keys)
        keys.show()
        wait_until(lambda: keys.watcher.is_connected and keys.stack.current_view_name() == "empty")

        servers.cluster.kill(servers.cluster.leader())
        put_patiently(store, "/elected", "1")
        wait_until(lambda: keys.watcher.is_connected and keys.model.tree.find_nearest(b"/elected"))

        second_leader = servers.cluster.leader()
        servers.cluster.kill(second_leader)
        wait_until(lambda: keys.live_badge.label.startswith("No updates since"))
        assert keys.model.tree.find_nearest(b"/elected")

        servers.cluster.start(second_leader)
        put_patiently(store, "/recovered", "1")
        wait_until(lambda: keys.watcher.is_connected and keys.model.tree.find_nearest(b"/recovered"))
