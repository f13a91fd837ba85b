"""Consul's keys in the window: editing, datacenters, import, tokens, a restore, and the switch from etcd."""

import base64
import io
import json
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.keys.dialogs import MergeDialog
from nasclustergui.keyvalue.keys.view.section import KeysSection
from nasclustergui.local.profiles import load_profile
from nasclustergui.subsystems.consul.subsystem import CONSUL
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.consul_api import ConsulApi
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.services import consul as consul_lab
from tests.lab.services.etcd import etcdctl
from tests.lab.test_window_keys import row, save, select_key, type_value

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=2, disks=0, gluster=False, consul=2, consul_servers=1, consul_dc2=True)
TOKEN_VARIABLE = "NASCLUSTERGUI_CONSUL_TOKEN"


@pytest.fixture(autouse=True)
def token(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(TOKEN_VARIABLE, MANAGEMENT_TOKEN)


@pytest.fixture
def consul(cluster: Lab) -> ConsulApi:
    return consul_lab.api(cluster.spec, 1)


def stored(consul: ConsulApi, key: str) -> tuple[str, int] | None:
    """Return the key's value and flags."""
    entries = consul.get(f"/kv/{key}")
    return (base64.b64decode(entries[0]["Value"] or "").decode(), entries[0]["Flags"]) if entries else None


def current_tab(app: App) -> Any:
    return app.workspace.services["consul"].tabs.current_content()


def open_keys(app: App) -> KeysSection:
    app.workspace.run_action("consul.show:keys")
    keys = current_tab(app)
    app.wait(lambda: keys.watcher.is_connected, "the watch")
    return keys


def test_edit_is_merged_with_a_concurrent_change_and_keeps_flags_and_lock(
    app: App, consul: ConsulApi, output: Path
) -> None:
    for key, value in {"smb/workgroup": "OFFICE", "nfs/version": "4.2", "global/timezone": "Europe/Berlin"}.items():
        consul.put(f"/kv/cluster/config/{key}", value)
    session = consul.put("/session/create", {"Name": "backup"})["ID"]
    consul.put(f"/kv/backup/schedule?flags=42&acquire={session}", "hour: 2\nvolume: data\nkeep: 7\n")
    keys = open_keys(app)
    select_key(app, keys, "/backup/schedule")
    assert "flags 42 · no history" in keys.panel.metadata_label.text()
    assert session in keys.panel.lease_badge.toolTip()
    menu = {entry.text(): entry for entry in keys.action_bar.actions_button.filled_menu().actions()}
    assert "no history" in menu["History…"].toolTip()
    type_value(app, keys, "hour: 3\nvolume: data\nkeep: 7\n")
    app.shot(output, "consul-keys")
    consul.put("/kv/backup/schedule?flags=42", "hour: 2\nvolume: data\nkeep: 14\n")
    app.wait(keys.key_editor.is_outdated, "the other client's change")
    app.click(keys.panel.save_button)
    app.wait(lambda: isinstance(keys.dialog, MergeDialog), "the merge dialog")
    keys.dialog.accept()
    app.finish(app.agree(app.plan()))
    assert stored(consul, "backup/schedule") == ("hour: 3\nvolume: data\nkeep: 14\n", 42)
    assert consul.get("/kv/backup/schedule")[0]["Session"] == session


@pytest.mark.long
def test_search_finds_a_key_and_tree_follows_a_restore(app: App, consul: ConsulApi) -> None:
    consul.put("/kv/site/name", "before")
    manager = app.workspace.session.require_manager(CONSUL)
    (source,) = CONSUL.search_sources(manager.read(Job("test")), manager)
    app.workspace.run_action(next(item.action_id for item in source.load(Job("test")) if item.title == "/site/name"))
    keys = current_tab(app)

    def shown_value() -> str:
        item = row(keys, "/site/name")
        return keys.previews.text(item.kv) if item and item.kv else ""

    app.wait(lambda: shown_value() == "before", "the value")
    snapshot = io.BytesIO()
    manager.client.download("/v1/snapshot", None, snapshot.write)
    for is_hidden in (False, True):
        consul.put("/kv/site/name", "after")
        consul.put("/kv/site/new", "1")
        app.wait(lambda: shown_value() == "after" and row(keys, "/site/new"), "the live changes")
        if is_hidden:
            app.workspace.run_action("consul.show:nodes")
        manager.client.request("PUT", "/v1/snapshot", None, body=snapshot.getvalue(), timeout_seconds=60)
        open_keys(app)
        app.wait(lambda: shown_value() == "before" and not row(keys, "/site/new"), "the restored keys")


@pytest.mark.long
def test_feed_restores_an_old_value(app: App, consul: ConsulApi, output: Path) -> None:
    consul.put("/kv/feed/colour?flags=7", "red")
    app.workspace.run_action("consul.changes:watch:feed/")
    feed = current_tab(app)
    app.wait(lambda: feed.feed.status.is_live, "the watch")
    consul.request("DELETE", "/kv/feed/colour")
    app.wait(lambda: feed.tree.tree_model.visible_row_count(), "the change")
    feed.tree.select_key("1")
    assert not feed.action_set.button("history").isEnabled()
    app.shot(output, "consul-changes")
    feed.action_set.button("restore").click()
    app.finish(app.agree(app.plan()))
    assert stored(consul, "feed/colour") == ("red", 7)


@pytest.mark.long
def test_views_work_on_the_selected_datacenter(
    app: App, cluster: Lab, consul: ConsulApi, tmp_path: Path, output: Path
) -> None:
    consul.put("/kv/place/name", "one")
    consul.put("/kv/place/name?dc=dc2", "two")
    page = app.workspace.services["consul"]
    select_key(app, open_keys(app), "/place/name")
    type_value(app, current_tab(app), "unsaved")
    app.wait(lambda: page.datacenter_selector.count() == 2, "the datacenters")
    page.select_datacenter("dc2")
    select_key(app, current_tab(app), "/place/name")
    assert current_tab(app).key_editor.draft().text == "two"
    type_value(app, current_tab(app), "edited")
    save(app, current_tab(app))
    assert stored(consul, "place/name?dc=dc2") == ("edited", 0)

    file = tmp_path / "keys.json"
    file.write_text(json.dumps([{"key": "place/name", "flags": 3, "value": base64.b64encode(b"imported").decode()}]))
    page.tabs.show_tab("prefixes")
    current_tab(app).preview(file)
    app.wait(lambda: current_tab(app).import_view.preview, "the preview")
    app.shot(output, "consul-import")
    app.click(current_tab(app).import_view.review_button)
    app.finish(app.agree(app.plan()))
    assert stored(consul, "place/name?dc=dc2") == ("imported", 3)
    app.workspace.run_action("consul.changes:delete:/place/")
    app.finish(app.agree(app.plan()))
    assert stored(consul, "place/name?dc=dc2") is None
    assert stored(consul, "place/name") == ("one", 0)
    assert open_keys(app).key_editor.drafts[b"/place/name"].text == "unsaved"

    consul_lab.kill_second_datacenter(cluster.spec)
    page.select_datacenter("dc2")
    app.wait(lambda: current_tab(app).stack.current_view_name() == "failed", "the error")
    app.shot(output, "consul-keys-datacenter-down")


@pytest.mark.long
def test_narrow_token_is_named(cluster: Lab, consul: ConsulApi, monkeypatch: pytest.MonkeyPatch, output: Path) -> None:
    consul.put("/kv/public/motd", "hello")
    consul.put("/kv/private/motd", "hidden")
    monkeypatch.setenv(TOKEN_VARIABLE, consul.create_token('key_prefix "public/" { policy = "read" }'))
    with App.on(cluster) as app:
        keys = open_keys(app)
        app.wait(lambda: row(keys, "/public/"), "the readable folder")
        assert row(keys, "/private/") is None
        assert "is not allowed to read all keys" in keys.action_bar.status()
        app.shot(output, "consul-keys-narrow-token")


@pytest.mark.long
def test_cluster_switches_to_consul(cluster: Lab, consul: ConsulApi, tmp_path: Path, output: Path) -> None:
    etcdctl(cluster.spec, "put", "/cluster/config/smb/workgroup", "MOVED")
    profile = tmp_path / "own.toml"
    profile.write_text(cluster.profile_path.read_text())
    with App.on(cluster, profile) as app:
        app.workspace.run_action("store.copy")
        (dialog,) = app.dialogs()
        dialog.switch_box.setChecked(True)
        app.wait(dialog.review_button.isEnabled, "the comparison")
        app.shot(output, "copy-keys", dialog)
        app.click(dialog.review_button)
        app.shot(output, "switch-store", app.plan())
        app.finish(app.agree(app.plan()))
        assert app.workspace.has_new_services()  # so the window reopens the cluster
    assert cluster_store_kind(load_profile(profile)) is StoreKind.CONSUL
    assert stored(consul, "cluster/config/smb/workgroup") == ("MOVED", 0)
    assert stored(consul, "cluster/nodes/node1/last_heartbeat") is None
