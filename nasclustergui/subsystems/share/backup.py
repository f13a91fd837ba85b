"""Save and restore Samba, CTDB and the NFS exports. Shares and password hashes are in Samba's databases."""

import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.programs.catalog import (
    CHANGE_COLLECTOR,
    DNS_RENEWAL,
    FAILOVER_AGENT,
    FILE_IMPORT,
    PREVIOUS_VERSIONS,
    RECYCLE_BIN_CLEANER,
    SUBVOLUME_MAINTENANCE,
    USER_LIMITS,
)
from nasclustergui.machines.scripts import require_tagged_lines
from nasclustergui.machines.service_catalog import SAMBA
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import BackupService, RestoreSteps, RestoreTarget, SavedService
from nasclustergui.subsystems.share.announcements import steps as announcements
from nasclustergui.subsystems.share.config.accounts import smb_users
from nasclustergui.subsystems.share.config.domain import computer_account, copy_obstacle, domain_id_option
from nasclustergui.subsystems.share.domain.steps import enable_winbind_step
from nasclustergui.subsystems.share.model.domain import DOMAIN_PACKAGES
from nasclustergui.subsystems.share.model.failover import DEFINITIONS
from nasclustergui.subsystems.share.model.nfs import NfsConfig
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.mounts import mount_steps, mount_unit, volume_of_mount
from nasclustergui.subsystems.share.nfs.config import CONFIG_FILE
from nasclustergui.subsystems.share.nfs.facts import read_node_facts
from nasclustergui.subsystems.share.nfs.failover import mask_step
from nasclustergui.subsystems.share.nfs.setup import ganesha_install_step
from nasclustergui.subsystems.share.recovery.later_accounts import skip_ids_steps, skip_rids_step
from nasclustergui.subsystems.share.recovery.unix_accounts import READ_ACCOUNTS, parse_accounts, parse_former_accounts
from nasclustergui.subsystems.share.samba.bin_cleaner import CLEANER_UNIT
from nasclustergui.subsystems.share.setup.config import NODES_FILE
from nasclustergui.subsystems.share.setup.model import SmbClusterSpec
from nasclustergui.subsystems.share.setup.steps import health_step


def backup_services() -> Iterator[BackupService]:
    yield BackupService(
        key="samba",
        title=SAMBA.title,
        units=(
            "ctdb.service",
            "smbd.service",
            "nmbd.service",
            "winbind.service",
            mount_unit("*"),
            *FAILOVER_AGENT.units,
            f"{CLEANER_UNIT}.*",
            *CHANGE_COLLECTOR.units,
            *DNS_RENEWAL.units,
            *SUBVOLUME_MAINTENANCE.units,
            *USER_LIMITS.units,
            *PREVIOUS_VERSIONS.units,
        ),
        paths=(
            "/etc/samba",
            "/etc/ctdb",
            "/var/lib/ctdb/persistent",
            "/var/lib/samba/*.tdb",
            "/var/lib/samba/private/*.tdb",
            *RECYCLE_BIN_CLEANER.paths,
            *CHANGE_COLLECTOR.paths,
            *DNS_RENEWAL.paths,
            *FILE_IMPORT.paths,
            *FAILOVER_AGENT.paths,
            *SUBVOLUME_MAINTENANCE.paths,
            *USER_LIMITS.paths,
            *PREVIOUS_VERSIONS.paths,
            DEFINITIONS,
        ),
        packages=(
            *SAMBA.packages,
            "samba-vfs-modules",
            "samba-vfs-glusterfs",
            "winbind",
            "libnss-winbind",
            "smbclient",
            "acl",
            "btrfs-progs",
            "tcc",
        ),
        ports=(SAMBA,),
        in_use_test=f"test -s {NODES_FILE} || timeout 20 pdbedit -L | grep :",
        facts_script=load_compact_script("share", "backup_facts.sh"),
        is_required=True,
        find_gap=_find_gap,
        read_steps=_read_restore_steps,
    )
    yield BackupService(
        key="other-nfs",
        title="NFS",
        paths=("/etc/ganesha", "/etc/exports", "/etc/exports.d"),
        presence_test=f"test ! -e {CONFIG_FILE} && systemctl is-active nfs-ganesha nfs-server",
        manual_advice=_("The application has not set up these exports. The backup has their configuration files."),
    )


def backup_items(state: ShareState) -> Iterator[str]:
    """A share that has moved to or from a failover volume counts as new, since a restore would serve its old copy."""
    for share in state.shares:
        yield f"[{share.name}] ({share.volume})" if share.is_on_failover_volume else f"[{share.name}]"
    yield from (f"{volume.name} ({volume.address})" for volume in state.failover_volumes.values())
    yield from (user.name for user in smb_users(state))


def _find_gap(saved: SavedService) -> str:
    return _("Samba does not list its users, so they may be outdated.") if "accounts-unknown" in saved.facts else ""


def _read_restore_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    members = {name: saved for name, saved in target.saved.items() if "domain" in saved.facts}
    for member in members.values():
        if "ctdb.service" not in (*member.enabled_units, *member.active_units) or copy_obstacle(_as_member(member)):
            return RestoreSteps(left_out=(_rejoin_advice(member),), is_skipped=True)
    nodes = target.saved.items()
    running = {name: saved for name, saved in nodes if "ctdb.service" in saved.active_units}
    is_announced = any("announced" in saved.facts for saved in target.saved.values())
    return RestoreSteps(
        preparation=tuple(step for name, saved in nodes for step in _read_preparation(cluster.nodes[name], saved, job)),
        installation=tuple(
            install_step(name, DOMAIN_PACKAGES)
            for name, saved in members.items()
            if not set(DOMAIN_PACKAGES).issubset(saved.packages)
        ),
        before_start=(
            *(step for name, saved in nodes for step in _mount_steps(name, saved)),
            *map(enable_winbind_step, members),
        ),
        consequences=tuple(map(_membership_consequence, members.values())),
        after_start=(
            *(
                health_step(name, SmbClusterSpec(addresses=saved.facts.get("address", ())))
                for name, saved in running.items()
            ),
            *map(skip_rids_step, list(running)[:1]),
        ),
        ports=(announcements.ANNOUNCER_SERVICE,) if is_announced else (),
    )


def _as_member(member: SavedService) -> ShareNode:
    """Backups of earlier releases lack the domain's settings."""
    lines = (line.partition(" = ") for line in member.facts.get("domain-setting", ()))
    return ShareNode("", global_parameters={"security": "ads"} | {name: value for name, _equals, value in lines})


def _membership_consequence(member: SavedService) -> Consequence:
    """The restore does not insist on a controller, which may itself need the cluster's storage."""
    realm = computer_account(_as_member(member)).realm
    text = _(
        "The nodes must use the domain's DNS servers. If the account has been reset or deleted since, "
        "the last step fails until you run “{join}”."
    )
    title = _("The cluster uses its former computer account in {domain}").format(domain=realm)
    return Consequence(Severity.WARN, title, text.format(join=f"share domain join {realm} --reuse-account"))


def _rejoin_advice(member: SavedService) -> str:
    node = _as_member(member)
    command = ["share", "domain", "join", computer_account(node).realm or "DOMAIN", "--reuse-account"]
    id_advice = _("Before the join, restore the ID mapping by hand, or the files get other owners.")
    if domain_id_option(node, "backend") == "rid" and domain_id_option(node, "base_rid") in ("", "0"):
        command += ["--id-range", domain_id_option(node, "range")]
        id_advice = _("With this ID range, the domain's users keep their files.")
    setup = ["share", "setup", "--netbios-name", computer_account(node).name or "NAME"]
    advice = _("Run “{setup}” with the former volume and addresses, then “{join}”.")
    return join_sentences(
        _("The domain membership, the shares and their local users are not restored."),
        advice.format(setup=shlex.join(setup), join=shlex.join(command)),
        id_advice,
        _("Take the shares' settings from the backup's files."),
    )


def _read_preparation(node: Node, saved: SavedService, job: Job) -> Iterator[Step]:
    present = require_tagged_lines(node.name, node.run(READ_ACCOUNTS, job))
    yield from account_steps(node.name, saved.facts, present)
    former = parse_accounts(node.name, saved.facts["user"], saved.facts["group"])
    former = replace(former, global_parameters=_as_member(saved).global_parameters)
    yield from skip_ids_steps(parse_accounts(node.name, present["user"], present["group"]), former)
    if "nfs" in saved.facts:
        config = NfsConfig(
            has_node_servers="nfs-without-node-servers" not in saved.facts,
            has_volume_servers="nfs-volume-servers" in saved.facts,
        )
        if (facts := read_node_facts(node, job)).needs_packages(config):
            yield ganesha_install_step(facts, config)
        if not config.has_node_servers:
            yield mask_step(node.name)
    if "announced" in saved.facts:
        yield from announcements.announcer_steps(node.name, firewall=None)


def account_steps(
    node: str, saved: Mapping[str, Sequence[str]], present: Mapping[str, Sequence[str]]
) -> Iterator[Step]:
    """Create the SMB users, the regular users without a login, and the regular groups. Raises InvalidInput."""
    former = parse_former_accounts(saved["user"], saved["group"], smb_users=saved.get("account", ()))
    machine = parse_accounts(node, present["user"], present["group"])
    return (replace(step, driver="nodes") for step in former.creation_steps(machine))


def _mount_steps(node: str, saved: SavedService) -> Iterator[Step]:
    """Set up the mounts. That of a stopped volume is not expected to work."""
    for unit in saved.enabled_units:
        name = unit.removesuffix(".service").partition("@")[2]
        if unit == mount_unit(volume_of_mount(name)):
            for step in mount_steps(name, [node]):
                yield step if unit in saved.active_units else replace(step, postconditions=())
