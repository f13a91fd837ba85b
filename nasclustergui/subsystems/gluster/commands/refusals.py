"""Translate GlusterFS error messages into a plain explanation and a hint.

The patterns match `opErrstr` or the plain output of GlusterFS 10, whose wording has barely changed since 3.12. If no
pattern matches, the original message is shown. It is always kept in the error's details.
"""

import re
from dataclasses import dataclass

from nasclustergui.core.errors import CommandFailed, LockBusy
from nasclustergui.core.i18n import N_, _

LOCK_ERRNO = 30802  # EG_ANOTRANS
LOCK_PATTERN = re.compile(
    r"Another transaction (is|could be) in progress|[Ll]ocking failed on|Unable to (acquire|get) lock"
    r"|Failed to acquire lock|Cluster lock held by|holding of lock failed"
    r"|^volume get option: failed\.?$"  # all that `volume get` prints when the lock is busy
)
PHASE_PREFIX = re.compile(
    r"^(?:Pre Validation|Post Validation|Staging|Brick op|Commit) failed on (\S+?)\.(?:\s+Error:)?\s+(?=\S)"
)
HEAL_LAUNCH_PREFIX = re.compile(r"^(?:Launching heal operation|Gathering .*) .* has been unsuccessful:\s*(?=\S)")
LVM_PACKAGES = ("lvm2", "thin-provisioning-tools")
LVM_MISSING = "LVM commands not found"
PHASE_WITHOUT_REASON = re.compile(
    r"^(Pre Validation|Post Validation|Staging|Brick op|Commit) failed on (\S+?)\.? *(Please check .*)?$"
)


@dataclass(frozen=True)
class GlusterRefusal:
    """The error class, message and hint for a rejected command.

    Attributes:
        node: The host name of the peer that rejected it, if that is not the queried node. This matters because the same
            path may be a live brick on one node and a leftover on another.
    """

    error_class: type[CommandFailed]
    message: str
    hint: str = ""
    node: str = ""


RULES: tuple[tuple[str, str, str], ...] = (
    # pattern, message, hint; {0}, {1} … are the pattern's groups
    (
        r"(\S.*) is already part of a volume",
        N_("{0} is already part of a volume, or was part of a deleted one"),
        N_(
            "Choose a different directory. If its contents are no longer needed, clean the directory on its "
            "node or use “force”."
        ),
    ),
    (
        r"Brick: (.+) not available\. Brick may be containing",
        N_("{0} overlaps with a brick of another volume"),
        N_("Choose a different directory."),
    ),
    (
        r"Brick not available\.\s*It may be containing or be contained",
        N_("the brick directory already belongs to a volume, or overlaps with another brick"),
        N_("Choose a different directory. Empty this one only if no volume uses it."),
    ),
    (
        r"lstat failed on (.+)\. Reason : (.+)",
        N_("{0} cannot be read on its node: {1}"),
        N_("The disk is returning errors. Mount a new one first."),
    ),
    (
        r"replace-brick is not permitted on distribute only volumes",
        N_("bricks cannot be replaced in a volume without redundancy"),
        N_("Add a brick on the new disk, then remove the old one, which migrates its files."),
    ),
    (
        r"The brick (.+) is a mount point",
        N_("{0} is itself a mount point, so files would be written to the system disk if the disk is not mounted"),
        N_("Use a subdirectory as the brick."),
    ),
    (
        r"The brick (.+) is being created in the root partition",
        N_("{0} is on the node's system disk"),
        N_("Choose a directory on a dedicated disk. If the system disk fills up, the node stops working."),
    ),
    (
        r"Failed to create brick directory for brick (.+)\. Reason : No such file or directory",
        N_("the parent directory of {0} does not exist on its node"),
        N_("Create the parent directory first. GlusterFS only creates the last component of the path."),
    ),
    (
        r"Failed to create brick directory for brick (.+)\. Reason : (.+)",
        N_("the directory {0} could not be created: {1}"),
        N_("Check that the disk on that node is mounted, writable and not full."),
    ),
    (
        r"Failed to find brick directory (.+) for volume (.+)\. Reason : (.+)",
        N_("the brick directory {0} of volume {1} is missing: {2}"),
        N_("Mount the brick's disk, or replace the brick. “Start offline bricks…” starts the volume without it."),
    ),
    (
        r"Multiple bricks of a (\S+) volume are present on the same server",
        N_("two bricks of one set would be on the same node, so its failure would take both offline"),
        N_("Place the bricks of a set on different nodes, or override this check with “force”."),
    ),
    (
        r"Incorrect number of bricks supplied (\d+) with count (\d+)",
        N_("{0} bricks cannot be divided into sets of {1}"),
        N_("Specify a multiple of {1} bricks."),
    ),
    (
        r"Remove brick incorrect brick count of (\d+) for (\S+) (\d+)",
        N_("{0} bricks do not form complete sets of {2}"),
        N_("Select all {2} bricks of a set."),
    ),
    (
        r"Failed to create volume files",
        N_("the volume's configuration files could not be written"),
        N_("The usual cause is a brick count that is not a multiple of the set size."),
    ),
    (
        r"Volume file path for volume (\S+) and .* is too long",
        N_("the names of volume {0} and its bricks are too long when combined"),
        N_("Use a shorter volume name or brick path."),
    ),
    (
        r"Volume (?:with name:)?(\S+) already exists",
        N_("a volume named {0} already exists"),
        N_("Use a different name."),
    ),
    (
        r"[Vv]olume (?:name )?\(?([\w-]+)\)? does not exist",
        N_("volume {0} does not exist"),
        N_("It may have been deleted in the meantime. Refresh to see the current state."),
    ),
    (
        r"Volume does not exist",
        N_("the volume does not exist"),
        N_("It may have been deleted in the meantime. Refresh to see the current state."),
    ),
    (r"Profile on Volume (\S+) is not started", N_("profiling is not enabled for volume {0}"), ""),
    (r"Volume (\S+) already started", N_("volume {0} is already started"), ""),
    (
        r"Volume (\S+) is not in the started state|[Vv]olume (\S+) is not started|Volume is stopped, start volume",
        N_("the volume is not started"),
        N_("Start the volume first."),
    ),
    (
        r"Volume \(?(\S+?)\)? has been started\. ?Volume needs to be stopped",
        N_("volume {0} is started and must be stopped first"),
        N_("Stop the volume, then try again."),
    ),
    (
        r"Volume (\S+) needs to be started to perform rebalance",
        N_("volume {0} is not started"),
        N_("Start the volume first."),
    ),
    (
        r"Cannot delete Volume (\S+) ?,as it has (\d+) snapshots",
        N_("volume {0} has {1} snapshots"),
        N_("Delete its snapshots first."),
    ),
    (
        r"Some of the peers are down",
        N_("some peers are disconnected, and GlusterFS requires all of them for this operation"),
        N_("Bring the missing nodes back online, then try again."),
    ),
    (
        r"Host (\S+) not connected",
        N_("peer {0} is not connected"),
        N_("Bring the node back online, or use bricks on other nodes."),
    ),
    (
        r"Host (\S+) is not in 'Peer in Cluster' state",
        N_("{0} is not a member of the pool"),
        N_("Add the node to the pool first, and use the host name that the pool knows."),
    ),
    (
        r"Cluster quorum is not met|[Qq]uorum not met|Server quorum not met",
        N_("server quorum is lost because too few nodes are online, so GlusterFS rejects changes"),
        N_("Bring nodes back online until more than half of the peers are connected."),
    ),
    (
        r"rebalance session is in progress|rebalance is in progress|Rebalance is in progress",
        N_("a rebalance of this volume is running"),
        N_("Wait until it has finished, or stop it."),
    ),
    (
        r"Rebalance on (\S+) is already started",
        N_("a rebalance of volume {0} is already running"),
        N_(
            "If none is shown as running, it is left over from a node failure. "
            "The volume's “Rebalance” tab shows and repairs this."
        ),
    ),
    (r"Rebalance not started for volume (\S+?)\.?$", N_("no rebalance is running on volume {0}"), ""),
    (r"remove-brick not started for volume (\S+?)\.?$", N_("no bricks are being removed from volume {0}"), ""),
    (
        r"Volume (\S+) is not a distribute volume or contains only 1 brick",
        N_("volume {0} has only one set of bricks, so there is nothing to rebalance"),
        N_("Add a set of bricks first."),
    ),
    (
        r"(?:A|An earlier) remove-brick task (?:on|exists for) volume ([\w-]+)",
        N_("volume {0} has a brick removal that has not been committed yet"),
        N_("Commit or stop the removal first."),
    ),
    (
        r"Brick (.+) is not decommissioned",
        N_("the removal of {0} has not been started"),
        N_("Start the removal first so that its files are migrated."),
    ),
    (
        r"use 'force' option as migration is in progress",
        N_("files are still being migrated off the brick"),
        N_("Wait until the removal has finished. With “force”, the files remaining on the brick would be lost."),
    ),
    (
        r"Removing bricks from replicate configuration is not allowed without reducing replica count",
        N_("a single brick cannot be removed from a replica set"),
        N_("Remove complete sets, or reduce the replica count."),
    ),
    (
        r"Migration of data is not needed when reducing replica count",
        N_("reducing the replica count migrates no files and requires “force”"),
        "",
    ),
    (
        r"brick: (.+) does not exist in volume: (\S+)|Brick (.+) doesn't exist in volume (\S+)",
        N_("that brick does not belong to the volume"),
        N_("Refresh to see the current state."),
    ),
    (
        r"Source brick must be stopped",
        N_("the brick is still running and must be stopped before it can be reset"),
        N_("Start the reset first."),
    ),
    (
        r"Probe returned with (.+)|peer probe: failed: Probe returned with (.+)",
        N_("GlusterFS cannot reach the host"),
        N_("Check that glusterd is running there and that port 24007 is open between the nodes."),
    ),
    (
        r"is either already part of another cluster or having volumes configured",
        N_("that host belongs to another pool or has volumes of its own"),
        N_("Detach it from that pool first."),
    ),
    (r"(\S+) is not part of cluster", N_("{0} is not a member of the pool"), ""),
    (
        r"(\S+) is localhost",
        N_("{0} is the node that ran the command, and cannot detach itself"),
        N_("Run the command on another node."),
    ),
    (
        r"Peer (\S+) hosts one or more bricks",
        N_("{0} still hosts bricks"),
        N_("Move them to other nodes first by replacing or removing the bricks."),
    ),
    (
        r"Self-heal-daemon is disabled",
        N_("the self-heal daemon is disabled for this volume"),
        N_("Healing requires a replicated or dispersed volume with cluster.self-heal-daemon set to on."),
    ),
    (
        r"Mgmt brick op 'Heal' failed",
        N_("the heal could not be triggered on all self-heal daemons because a brick or daemon is offline"),
        N_("Start the offline bricks, or run a full heal."),
    ),
    (
        r"Not able to fetch volfile from glusterd",
        N_("no set of the volume has enough bricks online to be read"),
        N_("Bring the offline bricks back online first. glusterd itself may be healthy."),
    ),
    (
        r"supported for only volumes? of replicate/disperse type|only volumes? of replicated type",
        N_("this is only supported for replicated volumes (and for dispersed ones where GlusterFS allows it)"),
        "",
    ),
    (
        r"Lookup failed on (.+): ?Input/output error",
        N_("the replicas of {0} have different file types, or no source was selected"),
        N_("Select a source brick. If one replica is a file and another a directory, move one of them away manually."),
    ),
    (r"Lookup failed on (.+): ?No such file", N_("{0} no longer exists in the volume"), N_("Refresh the list.")),
    (
        r"Healing (.+) failed: ?Operation not permitted",
        N_("directory {0} cannot be merged while it contains entries with a GFID or file type mismatch"),
        N_("Resolve those entries first."),
    ),
    (
        r"Healing (.+) failed: ?Transport endpoint is not connected",
        N_("{0} cannot be healed because a brick is not connected or the self-heal daemon has locked it"),
        N_("Start any offline bricks, then try again."),
    ),
    (
        r"No difference in mtime|No bigger file",
        N_("the replicas do not differ by that criterion"),
        N_("Select a source brick."),
    ),
    (r"File not in split-brain", N_("the file is not in split-brain"), N_("Refresh the list.")),
    (
        r"Use source-brick option to heal metadata split-brain",
        N_("only the metadata differs, which must be resolved by selecting a source brick"),
        "",
    ),
    (r"No such brick available in the volume", N_("that brick does not belong to the volume"), ""),
    (r"option ?: (\S+) does not exist|Option (\S+) does not exist", N_("the option does not exist"), ""),
    (
        r"'(.+)' in '\s*option (\S+) .*' is out of range \[(\S+) - (\S+)\]",
        N_("{1} must be between {2} and {3}, not {0}"),
        N_("Choose a value in that range."),
    ),
    (
        r"option (\S+) (.+): '.+' is not valid \(possible options are (.+?)\.?\)",
        N_("“{1}” is not a valid value for {0}"),
        N_("Possible values: {2}."),
    ),
    (r"option (\S+) .+: '(.+)' is not a valid boolean value", N_("{0} must be on or off, not “{1}”"), ""),
    (
        r"invalid (number|time|size|percent\w*) format \"(.+)\" in \"(?:option )?(.+)\"",
        N_("“{1}” is not a valid value for {2}"),
        "",
    ),
    (
        r"Not a valid option for single volume",
        N_("that option applies to the whole pool and cannot be set for a single volume"),
        N_("Set it for the pool by using “all” as the volume name."),
    ),
    (
        r"Not a valid option for all volumes",
        N_("that option applies to individual volumes"),
        N_("Set it for a volume."),
    ),
    (r"'(\S+)' is protected\. To reset use 'force'", N_("{0} is protected from being reset"), ""),
    (
        r"Failed to get trusted\.gfid attribute on path (.+?)\. Reason : No such file or directory",
        N_("the directory {0} does not exist in the volume"),
        N_("Limits can only be set on existing directories. Create it on a mounted volume first."),
    ),
    (
        r"removexattr failed on \S*?_quota_limit(/.*?)\. Reason : No data available",
        N_("{0} has no quota limit of this type"),
        N_("Refresh the list."),
    ),
    (r"Quota is disabled", N_("quotas are disabled for this volume"), N_("Enable quotas first.")),
    (r"Quota is already enabled", N_("quotas are already enabled for this volume"), ""),
    (r"No quota configured on volume (\S+)", N_("no quota is set on volume {0}"), ""),
    (r"Snapshot \(?([^)\s]+)\)? does not exist", N_("snapshot {0} does not exist"), ""),
    (
        r"Passwordless ssh login has not been setup with (\S+) for user (\S+?)\.?$",
        N_("the node cannot log in to {0} as {1} without a password"),
        N_("Run ssh-copy-id {1}@{0} on this node, then try again."),
    ),
    (r"^(\S+) not reachable\.?$", N_("{0} is unreachable"), N_("Check the host name and that port 22 is reachable.")),
    (
        r"Unable to mount and fetch secondary volume details",
        N_("the secondary volume cannot be mounted"),
        N_("Check that it exists, that it is started and that its ports are open."),
    ),
    (
        r"Session between (\S+) and (\S+) is already created",
        N_("a geo-replication session from {0} to {1} already exists"),
        "",
    ),
    (
        r"[Gg]eo-replication session between (\S+) and (\S+) does not exist",
        N_("there is no geo-replication session from {0} to {1}"),
        "",
    ),
    (
        r"geo-replication session between (\S+) & (\S+) is still active",
        N_("the session between {0} and {1} is still running"),
        N_("Stop the session first."),
    ),
    (
        r"geo-replication sessions are active for the volume (\S+?)\.",
        N_("volume {0} is being replicated to another pool"),
        N_("Stop its geo-replication first."),
    ),
    (r"Bitrot is already enabled", N_("bitrot detection is already enabled"), ""),
    (
        r"Bitrot is not enabled",
        N_("bitrot detection is disabled for this volume"),
        N_("Enable bitrot detection first."),
    ),
    (
        LVM_MISSING,
        N_("snapshots require LVM, which is not installed on the node"),
        N_("Snapshots require the lvm2 package on all nodes, and every brick on a thin logical volume."),
    ),
    (
        r"Snapshot is supported only for thin provisioned LV",
        N_("snapshots require every brick to be on a thin logical volume"),
        N_("Set up thin logical volumes first, then move the bricks to them with “Replace brick…”."),
    ),
    (
        r"number of existing snaps has reached the effective maximum limit of (\d+), for the volume \((\S+)\)",
        N_("volume {1} has reached its limit of {0} snapshots"),
        N_("Delete some of its snapshots, or raise the limit."),
    ),
    (r"Snapshot (\S+) already exists", N_("a snapshot named {0} already exists"), N_("Use a different name.")),
    (r"Snapshot (\S+) is already activated", N_("snapshot {0} is already activated"), ""),
    (r"Snapshot (\S+) is already deactivated", N_("snapshot {0} is already deactivated"), ""),
    (r"Snapshot (\S+) is not activated", N_("snapshot {0} is not active"), N_("Activate the snapshot first.")),
    (
        r"All bricks have to be online to take a snapshot|One or more bricks (?:are not running|may be down)",
        N_("a snapshot can only be taken while all bricks of the volume are online"),
        N_("Start the offline bricks and bring offline nodes back online."),
    ),
    (
        r"Wrong brick type: (.+), use <HOSTNAME>",
        N_("GlusterFS cannot use {0} as a brick"),
        N_("Specify a brick as host:/absolute/path. The path must not contain a colon."),
    ),
    (r"Volume name exceeds", N_("the volume name is too long"), ""),
    (
        r"Volume name should not contain|cannot be the name of a volume",
        N_("GlusterFS does not accept that volume name"),
        N_("Use only letters, digits, - and _."),
    ),
    (
        r"unrecognized (?:word|command)[: ]+(\S+)",
        N_("this GlusterFS installation does not recognize “{0}”"),
        N_("The package that provides it may be missing, or the version may be too old or too new."),
    ),
)


def explain(reason: str, errno: int = 0, *, command: str = "") -> GlusterRefusal:
    """Explain a rejection. `reason` is opErrstr or a line of plain output; `errno` is opErrno, or 0 if unknown."""
    if errno == LOCK_ERRNO or LOCK_PATTERN.search(reason):
        hint = _(
            "Wait until it has finished, then try again. If a node was unplugged, the lock can persist for minutes."
        )
        return GlusterRefusal(LockBusy, _("another GlusterFS operation is holding the glusterd lock"), hint)
    first_line = HEAL_LAUNCH_PREFIX.sub("", reason.splitlines()[0].strip()) if reason.strip() else ""
    phase = PHASE_PREFIX.match(first_line)
    text = first_line[phase.end() :] if phase else first_line
    node = phase.group(1) if phase and phase.group(1) != "localhost" else ""
    for pattern, message, hint in RULES:
        if match := re.search(pattern, text):
            groups = [group for group in match.groups() if group is not None]
            return GlusterRefusal(
                CommandFailed, _(message).format(*groups), _(hint).format(*groups) if hint else "", node
            )
    if failed_phase := PHASE_WITHOUT_REASON.match(first_line):
        hint = _(
            "See /var/log/glusterfs/glusterd.log on that node for the reason. "
            "Check the current state before trying again."
        )
        if failed_phase.group(1) == "Commit" and re.search(r" snapshot (create|clone) ", command):
            lvm_hint = _(
                "If the log says “Failed to take snapshot of brick”, LVM or ZFS has refused, and its message is not "
                "logged. Check with “nasclustergui gluster thin-pool list” whether the pool is nearly full."
            )
            hint = f"{hint} {lvm_hint}"
        if failed_phase.group(1) == "Commit" and re.search(r" heal \S+ full\b", command):
            hint = _(
                "The self-heal daemon there found no local brick to crawl. Either the brick is offline, or the node's "
                "host name has changed since the brick was started. In that case, reboot the node."
            )
        text = _("the operation failed on the node that ran it")
        if failed_phase.group(2) != "localhost":
            text = _("the operation failed on {node}").format(node=failed_phase.group(2))
        return GlusterRefusal(CommandFailed, text, hint)
    text = text.removesuffix(".")
    # The message continues a sentence, so it starts in lower case unless its first word is a name or an acronym.
    if text[1:2].islower() and not text.startswith("GlusterFS"):
        text = text[:1].lower() + text[1:]
    return GlusterRefusal(CommandFailed, text, node=node)
