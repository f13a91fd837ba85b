"""What an adoption or the removal of clustered SMB keeps, and what it refuses."""

import re
from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.subsystems.share.adoption.ganesha_exports import translate_ganesha_config
from nasclustergui.subsystems.share.adoption.kernel_exports import translate_kernel_exports
from nasclustergui.subsystems.share.adoption.model import AdoptedExports, SambaFiles
from nasclustergui.subsystems.share.adoption.nfs_plans import plan_adopt_exports
from nasclustergui.subsystems.share.adoption.smb_conf import without_share
from nasclustergui.subsystems.share.adoption.smb_plans import plan_adopt_share
from nasclustergui.subsystems.share.model.nfs import GANESHA_NOBODY, NfsConfig, Squash
from nasclustergui.subsystems.share.nfs.config import parse_config, render_config
from nasclustergui.subsystems.share.removal.plans import plan_remove_smb
from nasclustergui.subsystems.share.setup.model import CtdbFacts
from tests.plans.share_adoption import IN_FILE, NFS_FILES, SAMBA_FILES
from tests.plans.smb_setup import CTDB, TWO_MEMBERS, changed
from tests.support.nfs import CONFIG, NOT_SET_UP, SERVING
from tests.support.shares import DOMAIN_MEMBERS, MOUNT, NODE, OFFICE


def ganesha(settings: str) -> AdoptedExports:
    fsal = "FSAL { Name = GLUSTER; Hostname = localhost; Volume = files; }"
    text = f"EXPORT {{ Export_Id = 7; Path = /files; Pseudo = /a/b; {settings} {fsal} }}"
    return translate_ganesha_config(re.findall(r"[{}=;]|[^\s{}=;]+", text), NODE, local_hosts=())


def test_section_is_commented_out_across_included_files() -> None:
    texts = {"/main": "[My Scans]\r\n; kept\\\na = 1 \\\n [2]\ninclude = /more\nc = 3", "/more": "b = 2\n[other]\n"}
    assert without_share(SambaFiles("node1", texts, ""), "myscans") == {
        "/main": "#adopted# [My Scans]\r\n; kept\\\n#adopted# a = 1 \\\n#adopted#  [2]\ninclude = /more\nc = 3",
        "/more": "#adopted# b = 2\n[other]\n",
    }


@pytest.mark.parametrize("line", ["copy = Scans", "include = /etc/samba/%m.conf", "include = /main"])
def test_section_that_others_depend_on_is_refused(line: str) -> None:
    with pytest.raises(InvalidInput):
        without_share(SambaFiles("node1", {"/main": f"[scans]\n[other]\n{line}\n"}, ""), "scans")


def test_share_must_be_the_same_on_all_nodes() -> None:
    state = replace(IN_FILE, shares=(replace(IN_FILE.shares[0], differing_nodes=("node2",)),))
    with pytest.raises(InvalidInput, match="differently on node2"):
        plan_adopt_share(state, "scans", SAMBA_FILES, "lab")
    with pytest.raises(AlreadyInEffect):
        plan_adopt_share(OFFICE, "team", SAMBA_FILES, "lab")


def test_ganeshas_defaults_and_order_are_kept() -> None:
    adopted = ganesha(
        "Access_Type = RW; CLIENT { Clients = 10.0.0.0/8; Access_Type = RO; } CLIENT { Clients = 10.1.1.1; }"
    )
    (export,) = adopted.exports
    assert (export.id, export.path, export.read_write, export.read_only) == (7, "/a/b", ("*",), ("10.0.0.0/8",))
    assert (export.anonymous_uid, export.allows_any_port, export.versions) == (GANESHA_NOBODY, True, (3, 4))
    assert "NFS 3 clients must mount /a/b instead of /files." in adopted.differences
    assert parse_config("node1", render_config(NfsConfig(adopted.exports))).exports == adopted.exports
    assert "allows_any_port" not in render_config(CONFIG)


@pytest.mark.parametrize(
    ("settings", "reason"),
    [
        ("SecType = sys, krb5;", "krb5"),
        ("Squash = root_id_squash;", "root_id_squash"),
        ("Filesystem_Id = 1.2;", "filesystem_id"),
        ("CLIENT { Clients = @build; }", "not an IP address"),
        ("CLIENT { Clients = 10.0.0.1; Access_Type = None; }", "refuses 10.0.0.1"),
        ("CLIENT { Clients = 10.0.0.1; Squash = None; }", "clients differ"),
    ],
)
def test_ganesha_access_that_cannot_be_kept_is_refused(settings: str, reason: str) -> None:
    with pytest.raises(InvalidInput, match="/a/b cannot be adopted") as refusal:
        ganesha(f"Access_Type = RW; {settings}")
    assert reason in refusal.value.hint


def test_kernel_prefers_hosts_and_then_the_first_network() -> None:
    text = f'# old\n"{MOUNT.path}/a/" -no_root_squash (rw) 10.0.0.0/8 \\\n 10.1.0.0/16(rw) 10.2.2.2(rw,fsid=3)'
    (export,) = translate_kernel_exports(text, NODE).exports
    assert (export.read_write, export.read_only) == (("10.2.2.2", "*"), ("10.0.0.0/8",))
    assert (export.directory, export.squash, export.allows_any_port) == ("a", Squash.NONE, False)


@pytest.mark.parametrize("rest", [" *(fsid=0)", " *(sec=krb5)", " *(crossmnt)", " *.example.org(rw)", "/../x *"])
def test_kernel_access_that_cannot_be_kept_is_refused(rest: str) -> None:
    with pytest.raises(InvalidInput, match="cannot be adopted"):
        translate_kernel_exports(MOUNT.path + rest, NODE)


def test_differences_need_consent_and_the_kernels_server_must_be_off() -> None:
    with pytest.raises(InvalidInput, match="must mount again"):
        plan_adopt_exports(NOT_SET_UP, NFS_FILES, "lab")
    busy = tuple(replace(files, setup=replace(files.setup, is_port_in_use=True)) for files in NFS_FILES)
    with pytest.raises(InvalidInput, match="kernel's NFS server"):
        plan_adopt_exports(NOT_SET_UP, busy, "lab", accept_differences=True)


def test_removal_is_refused_while_something_depends_on_it() -> None:
    for state, facts, reason in (
        (DOMAIN_MEMBERS, TWO_MEMBERS, "domain"),
        (SERVING, TWO_MEMBERS, "/builds"),
        (OFFICE, replace(TWO_MEMBERS, errors={"node2": "No route."}), "node2"),
        (OFFICE, changed(TWO_MEMBERS, "node1", ctdb=replace(CTDB, is_managed_by_app=False)), "by hand"),
    ):
        with pytest.raises(InvalidInput, match=reason):
            plan_remove_smb(state, facts)


def test_interrupted_removal_is_completed() -> None:
    plan = plan_remove_smb(OFFICE, changed(TWO_MEMBERS, "node1", ctdb=CtdbFacts(), active_units=()))
    assert [step.command.argv[-1] for step in plan.steps if step.driver == "profile"] == ["node1", "node2"]
