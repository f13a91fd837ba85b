"""Plans, problems and parsers of NFS exports."""

from dataclasses import replace
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, NameTaken, UnexpectedOutput
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.subsystems.share.model.nfs import NfsExport, NfsServer, UnmanagedExport
from nasclustergui.subsystems.share.nfs import drift
from nasclustergui.subsystems.share.nfs.columns import mount_command
from nasclustergui.subsystems.share.nfs.config import parse_config
from nasclustergui.subsystems.share.nfs.consequences import export_warnings
from nasclustergui.subsystems.share.nfs.facts import NfsCandidate
from nasclustergui.subsystems.share.nfs.health import nfs_problems
from nasclustergui.subsystems.share.nfs.impact import (
    nfs_boot_effects,
    nfs_impact,
    nfs_takeover_effects,
    pending_exports,
)
from nasclustergui.subsystems.share.nfs.plans import plan_change_export, plan_create_export, plan_delete_export
from nasclustergui.subsystems.share.nfs.read import parse_server
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from nasclustergui.subsystems.share.setup.membership import join_steps
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec, SmbSetupFacts
from nasclustergui.subsystems.share.setup.plans import plan_set_up_smb
from nasclustergui.subsystems.share.topology import topology_rows
from tests.plans.smb_setup import TWO_MEMBERS
from tests.support.nfs import BUILDS, NOT_SET_UP, SERVING, SERVING_NFS3, TROUBLES, setup_facts, with_servers

NEW = replace(BUILDS, name="new")


@pytest.mark.parametrize("text", ['a"; }', "a\nEXPORT {", "a\\", "%include x", "../a", ".ctdb", "fe80::1%a;"])
@pytest.mark.parametrize("field", ["name", "volume", "directory", "read_write"])
def test_text_never_becomes_configuration(field: str, text: str) -> None:
    export = replace(NEW, **{field: (text,) if field == "read_write" else text})
    with pytest.raises(InvalidInput) as refusal:
        plan_create_export(SERVING, export, "lab")
    assert refusal.value.field == field


def test_export_is_stored_exactly_with_the_most_specific_client_first() -> None:
    export = replace(NEW, directory="Büro [1]/it's")
    text = plan_create_export(SERVING, export, "lab", accepted=tuple(NfsRisk)).steps[-1].command.stdin.decode()
    assert parse_config("node1", text).exports == (BUILDS, replace(export, id=2))
    assert text.index("10.20.0.57; Access_Type = RO") < text.index("10.20.0.0/24; Access_Type = RW")


def test_taken_name_and_unreachable_node_are_refused() -> None:
    with pytest.raises(NameTaken):
        plan_create_export(SERVING, replace(BUILDS, directory="other"), "lab")
    with pytest.raises(InvalidInput, match="No route"):
        plan_delete_export(with_servers(SERVING, "node3", error="No route."), "builds", "lab")


def test_crashing_release_is_replaced_or_refused() -> None:
    assert "trixie-backports" in plan_setup_nfs(NOT_SET_UP, setup_facts(), "lab").steps[0].command.argv
    with pytest.raises(InvalidInput, match="crashes"):
        plan_setup_nfs(NOT_SET_UP, setup_facts(codename="plucky"), "lab")


def test_made_up_kernel_server_is_listed_and_prevents_the_setup() -> None:
    server = parse_server("node1", Result(0, "@kernel_server\n@kernel_export /srv/a\\040b\t10.0.0.0/8(rw)\n@end\n"))
    assert server.unmanaged_exports == (UnmanagedExport("/srv/a b", in_kernel=True, clients=("10.0.0.0/8",)),)
    state = with_servers(NOT_SET_UP, "node1", has_unmanaged_server=server.has_unmanaged_server)
    with pytest.raises(InvalidInput, match="already has an NFS server"):
        plan_setup_nfs(state, setup_facts(), "lab")


@pytest.mark.parametrize("output", ["", "@served {\n@end", "@served []\n@end", "@config eA==\n@end"])
def test_malformed_output(output: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_server("node1", Result(0, output))


@pytest.mark.parametrize(("path", "listed"), [("/", []), ("/srv/data", ["/srv/data"])])
def test_export_with_the_id_of_the_pseudo_root(path: str, listed: list[str]) -> None:
    server = parse_server("node1", Result(0, f'@served {{"data": [0, [[0, "{path}"]]]}}\n@end'))
    assert [export.path for export in server.unmanaged_exports] == listed


@pytest.mark.parametrize("title", TROUBLES)
def test_problem(title: str) -> None:
    assert [problem.title for problem in nfs_problems(TROUBLES[title])] == [title]


def test_reboot_check() -> None:
    scenario = FailureScenario(failed_nodes=frozenset({"node1"}))
    assert not list(nfs_impact(SERVING.nfs, scenario))
    alone = with_servers(SERVING, "node2", "node3", responds=False, starts_at_boot=False).nfs
    assert [effect.harm for effect in nfs_impact(alone, scenario)] == [Harm.OUTAGE]
    assert [effect.harm for effect in nfs_boot_effects(alone, ["node1", "node2"])] == [Harm.OUTAGE]
    assert list(pending_exports(alone, "node2")) == ["NFS export /builds"]


@pytest.mark.parametrize("changes", [{"config_text": "EXPORT {"}, {"config": None, "error": "Cannot be parsed."}])
def test_reboot_with_an_edited_file_is_unknown(changes: dict[str, str | None]) -> None:
    state = with_servers(SERVING, "node2", **changes).nfs
    assert [effect.harm for effect in nfs_boot_effects(state, ["node1", "node2"])] == [Harm.UNKNOWN]


@pytest.mark.parametrize(("node", "harms"), [("node1", [Harm.OUTAGE]), ("node2", [])])
def test_address_must_not_move_to_a_node_without_the_export(node: str, harms: list[Harm]) -> None:
    state = with_servers(SERVING, "node2", loaded_export_ids=())
    assert [
        effect.harm for effect in nfs_takeover_effects(state, FailureScenario(failed_nodes=frozenset({node})))
    ] == harms


def test_adding_nfs4_restarts_but_adding_nfs3_reloads() -> None:
    for state, verb in ((SERVING_NFS3, "restart"), (SERVING, "reload")):
        plan = plan_change_export(state, "builds", {"versions": (3, 4)}, "lab")
        assert {step.command.argv[-2] for step in plan.steps} == {f"systemctl {verb} nfs-ganesha"}


def test_plan_names_the_exports_that_a_reload_removes() -> None:
    state = with_servers(SERVING, "node2", unmanaged_exports=(UnmanagedExport("/scans"),))
    assert (
        "node2 are removed: /scans"
        in plan_create_export(state, NEW, "lab", accepted=tuple(NfsRisk)).consequences[0].title
    )


def test_caching_volume_and_invalid_central_version_are_drift(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(drift, "read_central_config", lambda *_args: Mock(value=lambda _key: "v4"))
    state = with_servers(SERVING, "node2", caching_volumes=("files", "media"))
    keys = [found.key for found in drift.drifts(state, None, Mock(), Mock())]
    assert keys == ["share/nfs/volume/files", "share/nfs/version"]


def test_topology_counts_the_working_servers() -> None:
    state = with_servers(SERVING, "node2", responds=False)
    *_others, row = topology_rows(state, FailureScenario(failed_nodes=frozenset({"node1"})))
    assert (row.type_label, row.status_text) == ("1 export", "1 of 3 online")


def facts_with_candidate(server: NfsServer) -> SmbSetupFacts:
    return replace(
        TWO_MEMBERS, share_state=SERVING, nfs_candidates={"node3": NfsCandidate(server, setup_facts().nodes[2])}
    )


def test_added_node_serves_nfs_before_ctdb_starts() -> None:
    facts = facts_with_candidate(NfsServer("node3"))
    for addition in (plan_set_up_smb(facts, SmbClusterSpec(nodes=("node3",))), join_steps(facts, "node3")):
        titles = [step.title for step in addition.steps if step.node == "node3"]
        assert titles.index("Configure and restart NFS-Ganesha") < titles.index("Start and enable ctdb")


def test_interrupted_join_continues_although_ctdb_already_lists_the_node() -> None:
    state = replace(SERVING, nodes=tuple(node for node in SERVING.nodes if node.name != "node3"))
    assert state.ctdb_member("node3")
    facts = replace(facts_with_candidate(NfsServer("node3")), share_state=state)
    assert "Start and enable ctdb" in [step.title for step in join_steps(facts, "node3").steps]


def test_node_with_its_own_nfs_server_stays_out_of_ctdb() -> None:
    joining = join_steps(facts_with_candidate(NfsServer("node3", has_unmanaged_server=True)), "node3")
    assert not joining.steps
    assert "already has an NFS server" in joining.consequences[0].text


def test_exports_of_a_volume_are_mounted_from_the_same_address() -> None:
    assert mount_command(SERVING, replace(NEW, id=2)) == mount_command(SERVING, BUILDS).replace("/builds", "/new")


@pytest.mark.parametrize(
    ("output", "expected"),
    [
        ('@configured [0, "/", "/"]', UnmanagedExport("/")),
        ('@mount_path_pseudo\n@configured [0, "/srv", "/"]', UnmanagedExport("/srv")),
        ('@configured [0, "/srv", "/"]', UnmanagedExport("/srv", is_unloaded=True)),
        ('@configured [7, "/", "/cephfs"]', UnmanagedExport("/cephfs", is_unloaded=True)),
    ],
)
def test_configured_export_of_a_server_that_lists_only_its_root(output: str, expected: UnmanagedExport) -> None:
    server = parse_server("node1", Result(0, output + '\n@served {"data": [0, [[0, "/"]]]}\n@end'))
    assert server.unmanaged_exports == (expected,)


def test_second_export_with_the_same_id_and_path_is_unloaded() -> None:
    output = '@configured [7, "/", "/home"]\n@configured [7, "/", "/scratch"]\n@served {"data": [0, [[7, "/"]]]}\n@end'
    exports = parse_server("node1", Result(0, output)).unmanaged_exports
    assert [export.path for export in exports if export.is_unloaded] == ["/scratch"]


def test_a_writable_export_asks_for_umask_002() -> None:
    def asks(export: NfsExport) -> bool:
        return any("umask 002" in consequence.title for consequence in export_warnings(SERVING, export))

    assert asks(BUILDS)
    assert not asks(replace(BUILDS, read_write=()))
