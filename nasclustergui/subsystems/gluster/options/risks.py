"""Warnings about risky option values. Gluster itself asks for confirmation on a few options and warns about none."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace

from nasclustergui.core.events import Severity
from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Risk
from nasclustergui.core.units import parse_size
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.quorum.model import allows_split_brain, effective_quorum_type
from nasclustergui.subsystems.gluster.quorum_rules import peers_needed_for_quorum
from nasclustergui.subsystems.gluster.tls.model import is_encrypted

# The CLI's confirmation prompts, which --mode=script answers with yes.
NFS_PROMPT = 'Gluster NFS is being deprecated in favor of NFS-Ganesha Enter "yes" to continue using Gluster NFS'
SHARED_STORAGE_PROMPT = (
    "Disabling cluster.enable-shared-storage will delete the shared storage volume(gluster_shared_storage), which is "
    "used by snapshot scheduler, geo-replication and NFS-Ganesha. Do you still want to continue?"
)


@dataclass(frozen=True)
class OptionChange:
    """A planned change of one option.

    Attributes:
        old, new: The effective values before and after. For a reset, `new` is the default, or "" if that is unknown.
        volume: None for a pool option.
        resulting_volume: The volume with all changes of the plan applied, None if this is the only change.
    """

    name: str
    old: str
    new: str
    volume: Volume | None
    state: GlusterState
    resulting_volume: Volume | None = None

    @property
    def makes_split_brain_possible(self) -> bool:
        """Whether the change newly allows both sides of a network partition to write.

        Uses the same rule as the Quorum section.
        """
        if self.volume is None or self.volume.replica < 2:
            return False
        changed = replace(self.volume, options={**self.volume.options, self.name: self.new})
        return allows_split_brain(self.resulting_volume or changed) and not allows_split_brain(self.volume)


@dataclass(frozen=True)
class OptionWarning:
    """A warning about an option change. `prompt` is the CLI question that script mode answers with yes, if any."""

    consequence: Consequence
    risk: Risk = Risk.SAFE
    prompt: str = ""


def option_warnings(change: OptionChange) -> tuple[OptionWarning, ...]:
    volume = change.volume
    old = change.old
    if change.name == "cluster.quorum-type" and volume is not None:
        old = effective_quorum_type(volume)  # gluster shows "none" for some volumes that behave as automatic
    warning = (RULES.get(change.name) or _check_value)(change) if change.new != old else None
    return (warning,) if warning is not None else ()


def _warning(severity: Severity, title: str, text: str = "", risk: Risk = Risk.SAFE, prompt: str = "") -> OptionWarning:
    return OptionWarning(Consequence(severity, title, text), risk, prompt)


def _check_shard(change: OptionChange) -> OptionWarning | None:
    if is_on(change.new) and not is_on(change.old):
        text = _(
            "New files are split into shards. Without sharding, clients would see only the first shard of each file."
        )
        return _warning(
            Severity.WARN, _("Sharding cannot be disabled once files have been written"), text, Risk.CAUTION
        )
    if is_on(change.old) and not is_on(change.new):
        title = _("Clients see only the first shard of every large file, and writing to such a file destroys it")
        text = _(
            "Files written with sharding enabled are stored as shards under .shard. "
            "Without sharding they are not reassembled."
        )
        return _warning(Severity.CRITICAL, title, text, Risk.DESTRUCTIVE)
    return None


def _check_quorum_type(change: OptionChange) -> OptionWarning | None:
    risk = Risk.DESTRUCTIVE if change.makes_split_brain_possible else Risk.CAUTION
    if change.new == "none":
        text = _(
            "In a network partition, clients write to different replicas. "
            "The files end up in split-brain, and one side's changes are lost."
        )
        return _warning(Severity.CRITICAL, _("Without client quorum, replicas can diverge"), text, risk)
    if change.new == "fixed":
        text = _(
            "With a count of half the replicas or fewer, two sides can write independently. "
            "If no count is set, one replica is enough."
        )
        severity = Severity.CRITICAL if risk is Risk.DESTRUCTIVE else Severity.WARN
        return _warning(severity, _("A fixed quorum is only as safe as cluster.quorum-count"), text, risk)
    return None


def _check_quorum_count(change: OptionChange) -> OptionWarning | None:
    replicas = change.volume.replica if change.volume else 0
    count = change.new
    if not count and change.makes_split_brain_possible:
        count = "1"  # a fixed quorum without a count needs one replica
    if count.isdecimal() and 2 * int(count) <= replicas:
        text = _("{n} of {copies} replicas is not a majority: both sides of a network partition can write.")
        detail = text.format(n=count, copies=replicas)
        risk = Risk.DESTRUCTIVE if change.makes_split_brain_possible else Risk.CAUTION
        return _warning(Severity.CRITICAL, _("Replicas can diverge"), detail, risk)
    return None


def _check_server_quorum(change: OptionChange) -> OptionWarning | None:
    if change.new == "server":
        up = sum(1 for peer in change.state.peers if peer.connected)
        pool_options = next(
            (volume.options for volume in change.state.volumes if "cluster.server-quorum-ratio" in volume.options), {}
        )
        if change.state.peers and up < peers_needed_for_quorum(len(change.state.peers), pool_options):
            text = _("{up} of {total} nodes are online: all bricks of this volume stop immediately.")
            detail = text.format(up=up, total=len(change.state.peers))
            return _warning(Severity.CRITICAL, _("Clients lose access"), detail, Risk.DESTRUCTIVE)
        text = _("Gluster stops the volume's bricks on all remaining nodes, to prevent both halves from writing.")
        title = _("The volume stops when too few nodes of the pool are online")
        return _warning(Severity.WARN, title, text, Risk.CAUTION)
    if change.old == "server":
        return _warning(
            Severity.INFO, _("The volume keeps running regardless of how many nodes of the pool are online")
        )
    return None


def _check_quorum_ratio(change: OptionChange) -> OptionWarning | None:
    try:
        percent = float(change.new.removesuffix("%"))
    except ValueError:
        return None
    up = sum(1 for peer in change.state.peers if peer.connected)
    enforced = any(volume.options.get("cluster.server-quorum-type") == "server" for volume in change.state.volumes)
    if enforced and change.state.peers and 100 * up < percent * len(change.state.peers):
        text = _("{up} of {total} nodes are online: the bricks of all volumes with server quorum stop immediately.")
        detail = text.format(up=up, total=len(change.state.peers))
        return _warning(Severity.CRITICAL, _("Clients lose access"), detail, Risk.DESTRUCTIVE)
    if percent <= 50:
        text = _("Two halves of the pool could both keep running and change volumes in conflicting ways.")
        return _warning(Severity.WARN, _("Half of the pool is not a majority"), text, Risk.CAUTION)
    return None


def _check_ping_timeout(change: OptionChange) -> OptionWarning | None:
    if not change.new.isdecimal():
        return None
    seconds = int(change.new)
    if seconds == 0:
        text = _(
            "If a node fails without closing its connections, programs that use it hang until TCP times out, "
            "which may never happen."
        )
        return _warning(Severity.CRITICAL, _("Clients no longer detect a failed node"), text, Risk.CAUTION)
    if seconds < 10:
        text = _("After such a disconnect, clients lose their locks and open files, and reconnecting is expensive.")
        title = _("A brief network or disk stall is treated as a node failure")
        return _warning(Severity.WARN, title, text, Risk.CAUTION)
    if seconds > 60:
        text = _("Every client waits that long when a node fails without closing its connections.")
        return _warning(Severity.WARN, _("Clients hang for up to {n} s").format(n=seconds), text)
    return None


def _check_reserve(change: OptionChange) -> OptionWarning | None:
    """Check storage.reserve, which is a percentage, or a size if it is above 100 or has a unit."""
    text = change.new.strip()
    try:
        number = parse_size(text.removesuffix("%"))
    except ValueError:
        return None
    if number == 0:
        detail = _("On a completely full disk, self-heal, deletions and gluster's own metadata updates can fail.")
        return _warning(Severity.WARN, _("Bricks can fill up completely"), detail, Risk.CAUTION)
    sizes = [brick.size for brick in change.volume.bricks if brick.size] if change.volume else []
    is_percentage = number <= 100 or text.endswith("%")
    whole_brick = 100 if is_percentage else min(sizes, default=None)
    if whole_brick is None or number <= whole_brick / 2:
        return None
    detail = _(
        "Gluster does not validate this value. On a brick with less free space, every write fails with “no space left”."
    )
    return _warning(Severity.CRITICAL, _("More than half of each disk would be reserved"), detail, Risk.CAUTION)


def _check_client_access(change: OptionChange) -> OptionWarning | None:
    harmless = {"auth.allow": ("*", "all", ""), "auth.reject": ("", "none")}
    if change.new in harmless.get(change.name, ()):
        return None
    title = (
        _("Clients whose addresses are not listed lose access")
        if change.name == "auth.allow"
        else _("Clients with the listed addresses lose access")
    )
    text = _("Gluster does not validate the addresses, so a typo silently locks clients out.")
    if change.name == "auth.allow" and change.volume and is_encrypted(change.volume.options):
        text = join_sentences(text, _("With TLS, shares and self-heal need the addresses of all nodes, and 127.0.0.1."))
    return _warning(Severity.CRITICAL, title, text, Risk.CAUTION)


def _check_certificate_names(change: OptionChange) -> OptionWarning | None:
    """Check auth.ssl-allow, which lists the common names of the TLS clients that may connect."""
    if change.new in ("*", ""):
        return None
    text = _("The names must match the common names (CN) of the clients' certificates, so a typo locks clients out.")
    return _warning(Severity.CRITICAL, _("Clients with other certificate names lose access"), text, Risk.CAUTION)


def _check_nfs(change: OptionChange) -> OptionWarning | None:
    title = _("Any host that can reach the nodes could mount the volume over NFS")
    text = _("Gluster's built-in NFS server is deprecated and often not installed. Use NFS-Ganesha instead.")
    return (
        None
        if is_on(change.new)
        else _warning(severity=Severity.WARN, title=title, text=text, risk=Risk.CAUTION, prompt=NFS_PROMPT)
    )


def _check_shared_storage(change: OptionChange) -> OptionWarning | None:
    if is_on(change.new):
        return _warning(
            Severity.INFO, _("Gluster creates the volume gluster_shared_storage and mounts it on the nodes")
        )
    text = _("Snapshot schedules, geo-replication and NFS-Ganesha store their data there.")
    title = _("The volume gluster_shared_storage is deleted")
    return _warning(
        severity=Severity.CRITICAL, title=title, text=text, risk=Risk.DESTRUCTIVE, prompt=SHARED_STORAGE_PROMPT
    )


def _check_value(change: OptionChange) -> OptionWarning | None:
    """Check options whose risk depends only on the new value."""
    title = text = ""
    severity = Severity.WARN
    risk = Risk.CAUTION
    match change.name:
        case "diagnostics.brick-log-level" | "diagnostics.client-log-level" | "cluster.daemon-log-level":
            if change.new in ("DEBUG", "TRACE"):
                title = _("Use this log level only briefly, for troubleshooting")
                risk = Risk.SAFE
                text = _("Logs grow by gigabytes and slow everything down; a full /var stops glusterd.")
        case "cluster.favorite-child-policy" if change.new not in ("none", ""):
            title = _("Split-brains are resolved automatically")
            text = _("The other side's changes to such files are discarded without confirmation.")
        case "config.transport" | "transport.address-family":
            severity = Severity.CRITICAL
            title = _("Clients that do not support this transport lose access")
            text = _(
                "Gluster accepts the value whether or not the network supports it. "
                "It takes effect the next time the volume is started."
            )
        case "storage.owner-uid" | "storage.owner-gid":
            severity = Severity.INFO
            risk = Risk.SAFE
            title = _("The owner of the volume's root directory changes on all bricks")
        case "storage.health-check-interval" if change.new == "0":
            title = _("Failed disks are no longer detected")
            text = _("A brick on a failed disk stays online, and its clients hang.")
        case name if name.startswith(("debug.", "delay-gen.")):
            severity = Severity.CRITICAL
            title = _("This option is intended for gluster's own tests")
            text = _("The option injects errors or delays on purpose.")
        case _ if change.new:
            return _check_boolean(change.name, is_on(change.new))
    return _warning(severity, title, text, risk) if title else None


def _check_boolean(name: str, enabled: bool) -> OptionWarning | None:
    title = text = ""
    severity = Severity.CRITICAL
    match name, enabled:
        case "cluster.force-migration", True:
            title = _("A rebalance may corrupt files that are being written")
            text = _("With this option, open files are migrated too. Leave it disabled unless all writers are stopped.")
        case "features.read-only", True:
            title = _("Clients can no longer write")
            text = _("Programs that try to write get errors.")
        case "features.worm", True:
            title = _("Files can be written once and never modified")
            text = _("Programs that modify or rename files get errors.")
        case "cluster.self-heal-daemon" | "cluster.disperse-self-heal-daemon", False:
            title = _("Replicas are no longer healed automatically")
            text = _("After the next failure, only one good replica may be left without anyone noticing.")
        case "server.ssl", True:
            title = _("Clients without a certificate lose access")
            text = _("The option takes effect the next time the volume is started. Set client.ssl as well.")
        case "client.ssl", True:
            title = _("Clients without a certificate lose access")
            text = _("The option takes effect the next time the volume is started. Set server.ssl as well.")
        case "server.root-squash", True:
            severity = Severity.WARN
            title = _("The root user on clients is mapped to “nobody”")
            text = _("Backups and containers that run as root lose access to files that only root may read.")
        case "server.all-squash", True:
            title = _("All users on clients are mapped to “nobody”")
            text = _("Users lose access to their private files.")
        case "features.barrier", True:
            title = _("Client writes block until the option is disabled again")
            text = _(
                "Gluster enables this option briefly while taking a snapshot. "
                "If it is set manually, writes stay blocked."
            )
        case "cluster.brick-multiplex", True:
            severity = Severity.WARN
            title = _("One brick process serves many bricks")
            text = _(
                "If that process crashes, or hangs on a full thin pool, all its bricks go offline. "
                "The option takes effect the next time each volume is started."
            )
    return _warning(severity, title, text, Risk.CAUTION) if title else None


RULES: Mapping[str, Callable[[OptionChange], OptionWarning | None]] = {
    "features.shard": _check_shard,
    "cluster.quorum-type": _check_quorum_type,
    "cluster.quorum-count": _check_quorum_count,
    "cluster.server-quorum-type": _check_server_quorum,
    "cluster.server-quorum-ratio": _check_quorum_ratio,
    "network.ping-timeout": _check_ping_timeout,
    "storage.reserve": _check_reserve,
    "auth.allow": _check_client_access,
    "auth.reject": _check_client_access,
    "auth.ssl-allow": _check_certificate_names,
    "nfs.disable": _check_nfs,
    "cluster.enable-shared-storage": _check_shared_storage,
}
