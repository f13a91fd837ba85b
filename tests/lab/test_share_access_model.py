"""After each seeded change, real clients can do what the access model says, and the plan has named every gain.

NAS_ACCESS_SEED and NAS_ACCESS_CHANGES choose another sequence or length.
"""

import os
import re
from collections.abc import Iterator
from contextlib import closing, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from random import Random
from subprocess import PIPE, Popen
from typing import NamedTuple

import pytest

from nasclustergui.cluster.side_effects.watch import OUTAGE_CHECK_VARIABLE
from nasclustergui.core.access.clients import ClientFilter
from nasclustergui.core.access.model import Route
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, required_confirmation
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.access.grants import share_grants
from nasclustergui.subsystems.share.config.accounts import AccountState, smb_groups, smb_users
from nasclustergui.subsystems.share.model.nfs import NfsExport, Squash
from nasclustergui.subsystems.share.model.permissions import AclEntry
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.plans import plan_change_export, plan_create_export, plan_delete_export
from nasclustergui.subsystems.share.nfs.risks import NfsRisk
from nasclustergui.subsystems.share.permissions.editing import with_entry
from nasclustergui.subsystems.share.permissions.plans import plan_set_permissions
from nasclustergui.subsystems.share.permissions.read import read_permissions
from nasclustergui.subsystems.share.smb.plans import plan_create_share, plan_delete_share, plan_edit_share
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.subsystems.share.users import plans as accounts
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.inside import hub_command
from tests.lab.netns import on_hub
from tests.lab.nfs_client import NfsClient
from tests.lab.paths import HUB_ADDRESS
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT, SMB_PASSWORD, VOLUME

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "joined": 1, "disks": 1, "etcd": False, "shares": True, "snap": True}
NATIVE_CLIENT = 2
SEED = os.environ.get("NAS_ACCESS_SEED", "1")
CHANGES = int(os.environ.get("NAS_ACCESS_CHANGES", "200"))
USERS = ("alice", "bob", "carol")
GROUPS = ("sales", "board")
NETWORKS = ("10.77.0.0/24", HUB_ADDRESS, "192.168.7.0/24")
# The files of this share are watched. The share "whole", the export and native mounts lead to them too.
WATCHED = "hr"
RISKS = tuple(NfsRisk)
EXPORT = "/all"
ANYONE = "Anyone"
OWNER_ID = 5000  # Of the watched folder


class Ability(NamedTuple):
    who: str
    through: str
    operation: str


def predicted(lab: Lab, state: ShareState) -> set[Ability]:
    abilities = set()
    for grant in share_grants(state):
        address = lab.address(NATIVE_CLIENT) if grant.route is Route.GLUSTERFS else HUB_ADDRESS
        if grant.resource.name == WATCHED and grant.through and grant.clients.includes(ClientFilter((address,))):
            operations = {"read": grant.top_rights.can_read, "write": grant.top_rights.can_write}
            who = grant.principal.name or ANYONE
            abilities |= {Ability(who, grant.through, name) for name, is_allowed in operations.items() if is_allowed}
    return abilities


@pytest.fixture
def smb_client(cluster: Lab) -> Iterator[Popen[str]]:
    """One process serves all changes, since Samba's bindings are slow to load."""
    script = str(Path(__file__).parent / "scripts" / "smb_rights.py")
    argv = ["/usr/bin/python3", "-I", script, cluster.address(1), SMB_PASSWORD, ",".join((*USERS, ANYONE))]
    with Popen(hub_command(cluster.paths, argv), stdin=PIPE, stdout=PIPE, text=True) as client:
        yield client


def try_smb(client: Popen[str], places: str) -> Iterator[Ability]:
    print(places, file=client.stdin, flush=True)
    for line in iter(client.stdout.readline, "end\n"):
        assert line, "The SMB client has ended."
        yield Ability(*line.split())


def try_nfs(lab: Lab, folder: str) -> Iterator[Ability]:
    """Use root and the folder's owner, as the administrator of a client can."""
    for uid in (0, OWNER_ID):
        with suppress(OSError), closing(NfsClient(lab.address(1), EXPORT, version=3, uid=uid)) as client:
            with suppress(OSError):
                client.list_directory(f"/{folder}")
                yield Ability(ANYONE, EXPORT, "read")
            path = f"/{folder}/{os.urandom(8).hex()}"
            client.write(path, b"")
            yield Ability(ANYONE, EXPORT, "write")
            client.delete(path)


def try_native_mount(lab: Lab) -> set[Ability]:
    script = f"""timeout 90 mount -t glusterfs {lab.address(1)}:/{VOLUME} /mnt >&2
        ls /mnt/{WATCHED} >&2 && echo read
        touch /mnt/{WATCHED}/native && echo write
        umount -l /mnt"""
    output = lab.sh(NATIVE_CLIENT, script, check=False, timeout=200).stdout
    return {Ability(ANYONE, VOLUME, operation) for operation in output.split()}


def random_plan(random: Random, session: Session, state: ShareState) -> Plan:
    """Raises an error if the drawn change is not possible now."""
    user = random.choice(USERS)
    group = random.choice(GROUPS)
    names = [account.samba_name for account in (*smb_users(state), *smb_groups(state))]
    listed = tuple(random.sample(names, random.randint(0, min(2, len(names)))))
    network = (random.choice(NETWORKS),)
    flag = random.random() < 0.4
    share_changes = (
        *({field: listed} for field in ("users", "users", "readers")),
        *({field: flag} for field in ("read_only", "guest")),
        {"admins": listed[:flag]},
        {"networks": network[:flag]},
        {"common_group": not flag},
    )
    export_changes = (
        {"read_write": network},
        {"read_only": network[:flag]},
        {"squash": random.choice(list(Squash)), "anonymous_gid": random.choice((100, 65534))},
    )
    planners = (
        *[partial(accounts.plan_add_user, state, user, Secret(SMB_PASSWORD), groups=(group,)[:flag])] * 3,
        *[partial(accounts.plan_set_user_state, state, user, AccountState.ENABLED)] * 3,
        partial(accounts.plan_set_user_state, state, user, AccountState.DISABLED),
        partial(accounts.plan_delete_user, state, user),
        *[partial(accounts.plan_add_group, state, group, (user,))] * 2,
        *[partial(accounts.plan_edit_group, state, group, **{"remove" if flag else "add": (user,)})] * 4,
        partial(accounts.plan_delete_group, state, group),
        partial(plan_create_share, state, ShareSpec("whole", VOLUME, users=listed), accepted=RISKS),
        partial(plan_delete_share, state, "whole"),
        *(
            partial(plan_edit_share, state, name, changes, accepted=RISKS)
            for name in (WATCHED, "whole")
            for changes in share_changes
        ),
        *[
            partial(
                plan_create_export, state, NfsExport(EXPORT, VOLUME, read_only=network, versions=(3, 4)), accepted=RISKS
            )
        ]
        * 2,
        *(partial(plan_change_export, state, EXPORT, changes, accepted=RISKS) for changes in export_changes * 2),
        partial(plan_delete_export, state, EXPORT),
        *[partial(random_acl_plan, random, session, state)] * 4,
    )
    return random.choice(planners)(session.profile.name)


def random_acl_plan(random: Random, session: Session, state: ShareState, cluster: str) -> Plan:
    folder = read_permissions(session.nodes, state, WATCHED, "", Job("read"))
    users = (f"user:{user.ids_text}" for user in smb_users(state))
    groups = (f"group:{group.ids_text}" for group in smb_groups(state))
    entry = AclEntry(random.choice(["group:", "other:", *users, *groups]), random.choice((0, 5, 7)))
    return plan_set_permissions(state, folder, with_entry(folder.acl, entry), cluster)


def run_random_plan(random: Random, session: Session, state: ShareState) -> tuple[str, str]:
    """Return its title, and what it says about access."""
    while True:
        with suppress(AlreadyInEffect, InvalidInput, NotFound):
            plan = random_plan(random, session, state)
            break
    confirmation = required_confirmation(plan, session.profile)
    plan = replace(plan, rebuild_recipe=None, checks_side_effects=False)  # The test reads before and after it.
    session.executor.run(plan, Job(plan.title), typed_confirmation=confirmation)
    return plan.title, "\n".join(change.text for change in plan.access_changes)


def change_allowed_clients(random: Random, lab: Lab) -> tuple[str, str]:
    clients = random.choice(("*", "10.77.0.*", lab.address(NATIVE_CLIENT), "192.168.7.*", "10.77.1.0/24", HUB_ADDRESS))
    line = f"gluster volume set {VOLUME} auth.allow {lab.address(1)},{clients}"
    return line, CommandLine(lab)(f"{line} --ensure --yes --confirm {VOLUME}")


def unnamed_gains(before: set[Ability], after: set[Ability], text: str) -> Iterator[Ability]:
    """Another share is no gain for a user who already had the same right over SMB."""
    for gain in after - before:
        if gain.through in (WATCHED, "whole") and any(
            gain._replace(through=name) in before for name in (WATCHED, "whole")
        ):
            continue
        if not re.search(rf"{gain.who}.* → SMB share {WATCHED} \(.*{gain.operation}", text):
            yield gain


def assert_clients_agree(lab: Lab, smb_client: Popen[str], state: ShareState, native: set[Ability]) -> set[Ability]:
    places = f"{WATCHED}:,whole:{WATCHED}" if state.find_share("whole") else f"{WATCHED}:"

    def observe() -> set[Ability]:
        with on_hub(lab.name):
            return {*try_smb(smb_client, places), *try_nfs(lab, WATCHED), *native}

    expected = predicted(lab, state)
    if not wait_until(lambda: observe() == expected, 70, pause=2):  # Ganesha caches attributes for a minute.
        assert observe() == expected, (state.shares, state.nfs.exports)
    return expected


def restore_from_snapshot(random: Random, lab: Lab) -> tuple[str, str]:
    """Restore the folder as it was when it was open to all, in its place or beside it."""
    options = random.choice(("", f"--overwrite --earlier-permissions --confirm {VOLUME}"))
    line = f"restore files {WATCHED} --volume {VOLUME} --yes {options}"
    return line, CommandLine(lab)(line)


def assert_copies_are_no_more_open(lab: Lab, smb_client: Popen[str], original: set[Ability]) -> None:
    script = f"cd {MOUNT_POINT} && find . -maxdepth 1 -name '{WATCHED} (*' -printf '%P\\n'"
    for name in lab.sh(1, script).stdout.splitlines():
        with on_hub(lab.name):
            assert {*try_smb(smb_client, f"whole:{name}"), *try_nfs(lab, name)} <= original
        lab.exec(1, "rm", "-r", f"{MOUNT_POINT}/{name}")


def test_clients_agree_with_the_model_and_gain_only_what_plans_name(
    cluster: Lab, session: Session, smb_client: Popen[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(OUTAGE_CHECK_VARIABLE, "off")
    run = CommandLine(cluster)
    run("share nfs setup --yes")
    run(f"share create {WATCHED} {VOLUME} --user alice --yes")
    cluster.exec(1, "chown", str(OWNER_ID), f"{MOUNT_POINT}/{WATCHED}")
    snapshot = f"gluster snapshot create open {VOLUME} no-timestamp && gluster snapshot activate open"
    cluster.sh(1, f"cd {MOUNT_POINT}/{WATCHED} && date >file && chmod o=rwx . && {snapshot} && chmod o= .", timeout=400)
    cluster.sh(NATIVE_CLIENT, f"echo {cluster.address(1)} node1 >>/etc/hosts")
    random = Random(SEED)
    read_state = partial(session.require_manager(SHARE).read_once, Job("read"))
    state = read_state()
    native = try_native_mount(cluster)
    before = assert_clients_agree(cluster, smb_client, state, native)
    for number in range(1, CHANGES + 1):
        if number % 20 == 10:
            title, announced = restore_from_snapshot(random, cluster)
        elif number % 20:
            title, announced = run_random_plan(random, session, state)
        else:
            title, announced = change_allowed_clients(random, cluster)
            native = try_native_mount(cluster)
        print(number, title, flush=True)
        state = read_state()
        after = assert_clients_agree(cluster, smb_client, state, native)
        print("  gained:", *map(" ".join, sorted(after - before)), sep=" | ", flush=True)
        assert not list(unnamed_gains(before, after, announced)), announced
        if title.startswith("restore"):
            assert_copies_are_no_more_open(cluster, smb_client, after)
        before = after
