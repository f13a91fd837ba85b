"""The settings that shares get later: bin parameters, POSIX locking, and the end of Debian's [homes]."""

import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.config.posix_locking import POSIX_LOCKING
from nasclustergui.subsystems.share.config.recycle_bins import FORMER_FILTERS
from nasclustergui.subsystems.share.model.share_spec import SharePurpose
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.plans import plan_create_export, plan_delete_export
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.samba.stock_homes import nodes_with_stock_homes, stock_homes_step
from nasclustergui.subsystems.share.smb.updates import parameter_updates
from tests.support.nfs import BUILDS, SERVING, with_servers
from tests.support.platforms import needs_linux
from tests.support.shares import NODES, OFFICE, STOCK_HOMES, share
from tests.unit.subsystems.share.test_share_plans import create, stored

SMB_CONF = """\
[global]
   read only = yes
[homes]
   comment = Home Directories
   browseable = no

# By default, the home directories are exported read-only.
   read only = yes
   create mask = 0700
   directory mask = 0700
   valid users = %S
;[netlogon]
[printers]
   browseable = no
"""


def with_parameters(current: SmbShare, parameters: dict[str, str]) -> SmbShare:
    return replace(current, parameters={**current.parameters, **parameters})


def updates(state: ShareState, current: SmbShare) -> dict[str, str | None]:
    return {update.name: update.value for update in parameter_updates(state, current)}


def locking_commands(plan: Plan) -> list[tuple[str, ...]]:
    return [step.command.argv[2:] for step in plan.steps if POSIX_LOCKING in step.command.argv]


@pytest.mark.parametrize(("directory", "value"), [("builds2", "no"), ("builds", None), ("builds/a", None), ("", None)])
def test_new_share_has_posix_locks_only_for_an_export(directory: str, value: str | None) -> None:
    assert stored(create(SERVING, directory=directory)).get(POSIX_LOCKING) == value


def test_exports_switch_posix_locking() -> None:
    team = with_parameters(share("team"), {POSIX_LOCKING: "no"})
    state = replace(SERVING, shares=(team, share("builds")))
    created = plan_create_export(
        state, replace(BUILDS, name="inner", directory="team/inner"), "lab", accepted=tuple(NfsRisk)
    )
    assert locking_commands(created) == [("delparm", "--", "team", POSIX_LOCKING)]
    deleted = plan_delete_export(state, "builds", "lab")
    assert locking_commands(deleted) == [("setparm", "--", "builds", POSIX_LOCKING, "no")]
    assert updates(with_servers(state, "node2", has_unmanaged_server=True), team) == {POSIX_LOCKING: None}


def test_choices_of_the_administrator_are_kept() -> None:
    chosen = with_parameters(share("team", recycle_bin=True), {POSIX_LOCKING: "yes", "recycle:exclude": ""})
    assert updates(OFFICE, chosen) == {}


def test_earlier_share_gets_the_parameters_of_a_new_one() -> None:
    current = with_parameters(share("team", recycle_bin=True, size_limit=2**30), {POSIX_LOCKING: "no"})
    added = (POSIX_LOCKING, "recycle:exclude", "recycle:exclude_dir")
    earlier = {name: value for name, value in current.parameters.items() if name not in added}
    assert earlier | updates(OFFICE, replace(current, parameters=earlier)) == current.parameters
    assert updates(OFFICE, current) == {}


def test_former_filters_are_replaced() -> None:
    current = with_parameters(share("team", recycle_bin=True), {POSIX_LOCKING: "no"})
    expected = {"recycle:exclude": current.parameters["recycle:exclude"], "recycle:noversions": None}
    assert updates(OFFICE, with_parameters(current, FORMER_FILTERS)) == expected
    assert not {"*.part", "#*#"} & set(current.parameters["recycle:exclude"].split())


def test_former_preparer_of_bins_is_removed() -> None:
    preparer = "/usr/bin/python3 -ISB /usr/local/lib/nascluster-recycle/prepare_bin.py"
    team = with_parameters(share("team"), {"root preexec": f"{preparer} '%P' '%U' '%u'"})
    assert updates(OFFICE, team)["root preexec"] is None
    homes = share("own", purpose=SharePurpose.HOMES, common_group=False, recycle_bin=True)
    command = homes.parameters["root preexec"]
    former = command.replace("' sh '", f"""; exec {preparer} "$1/$2" "$3" "$2"' sh '""") + " '%U'"
    assert updates(OFFICE, with_parameters(homes, {"root preexec": former}))["root preexec"] == command


def test_only_the_unchanged_homes_section_is_reported() -> None:
    assert tuple(nodes_with_stock_homes(replace(OFFICE, shares=(STOCK_HOMES,)))) == NODES
    writable = with_parameters(STOCK_HOMES, {"read only": "No"})
    assert not tuple(nodes_with_stock_homes(replace(OFFICE, shares=(writable,))))


@needs_linux("the tools of a node")
@pytest.mark.parametrize(("extra", "removed_lines"), [("", 7), ("   path = /srv/%S\n", 0)])
def test_only_the_unchanged_homes_section_is_commented_out(tmp_path: Path, extra: str, removed_lines: int) -> None:
    file = tmp_path / "smb.conf"
    original = SMB_CONF.replace(";[netlogon]", f"{extra};[netlogon]")
    file.write_text(original)
    step = stock_homes_step("node1")
    for _attempt in range(2):
        subprocess.run([*step.command.argv[:-1], file], check=True)
    assert file.read_text().count("#stock-homes# ") == removed_lines
    subprocess.run([*step.undo_command.argv[:-1], file], check=True)
    assert file.read_text() == original
