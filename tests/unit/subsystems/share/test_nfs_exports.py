"""Plans, problems and parsers of NFS exports."""

from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, NameTaken, UnexpectedOutput
from nasclustergui.core.impact import FailureScenario, Harm
from nasclustergui.subsystems.share.nfs.config import parse_config
from nasclustergui.subsystems.share.nfs.health import nfs_problems
from nasclustergui.subsystems.share.nfs.impact import nfs_boot_effects, nfs_impact, pending_exports
from nasclustergui.subsystems.share.nfs.model import ForeignExport
from nasclustergui.subsystems.share.nfs.plans import plan_create_export, plan_delete_export
from nasclustergui.subsystems.share.nfs.read import parse_server
from nasclustergui.subsystems.share.nfs.setup import plan_setup_nfs
from tests.support.nfs import BUILDS, NOT_SET_UP, SERVING, TROUBLES, setup_facts, with_servers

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
    text = plan_create_export(SERVING, export, "lab").steps[-1].command.stdin.decode()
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
    assert server.foreign_exports == (ForeignExport("/srv/a b", in_kernel=True, clients=("10.0.0.0/8",)),)
    state = with_servers(NOT_SET_UP, "node1", has_foreign_server=server.has_foreign_server)
    with pytest.raises(InvalidInput, match="already has an NFS server"):
        plan_setup_nfs(state, setup_facts(), "lab")


@pytest.mark.parametrize("output", ["", "@served {\n@end", "@served []\n@end", "@config eA==\n@end"])
def test_malformed_output(output: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_server("node1", Result(0, output))


@pytest.mark.parametrize("title", TROUBLES)
def test_problem(title: str) -> None:
    assert [problem.title for problem in nfs_problems(TROUBLES[title])] == [title]


def test_reboot_check() -> None:
    scenario = FailureScenario(nodes=frozenset({"node1"}))
    assert not list(nfs_impact(SERVING.nfs, scenario))
    alone = with_servers(SERVING, "node2", "node3", responds=False, starts_at_boot=False).nfs
    assert [effect.harm for effect in nfs_impact(alone, scenario)] == [Harm.OUTAGE]
    assert [effect.harm for effect in nfs_boot_effects(alone, ["node1", "node2"])] == [Harm.OUTAGE]
    assert list(pending_exports(alone, "node2")) == ["NFS export /builds"]
