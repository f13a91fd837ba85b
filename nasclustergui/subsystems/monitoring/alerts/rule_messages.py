"""What the notifications of each built-in rule say. A placeholder is filled in with the alert's label of that name."""

from typing import NamedTuple

from nasclustergui.core.i18n import _


class RuleMessage(NamedTuple):
    """The texts of a rule.

    Attributes:
        event: What has happened. It follows the cluster's name in the subject.
        ending: The same, for the end of the alert.
        advice: What to do, if the rule's note does not say that.
        risk: What it means for the data, besides the number of copies.
        labels: The labels that tell the rule's alerts apart, besides those in `event`.
    """

    event: str
    ending: str
    advice: str = ""
    risk: str = ""
    labels: tuple[str, ...] = ()


def rule_messages() -> dict[str, RuleMessage]:
    return _node_messages() | _disk_messages() | _volume_messages() | _failover_messages() | _protection_messages()


def failed_disk_event() -> str:
    return _("a disk in {node} has failed")


def _node_messages() -> dict[str, RuleMessage]:
    return {
        "node-silent": RuleMessage(
            _("{node} is down"), _("{node} is back"), _("Check the power and network of {node}.")
        ),
        "cpu": RuleMessage(_("{node} is overloaded"), _("the load of {node} is normal again")),
        "memory": RuleMessage(
            _("{node} is short of memory"),
            _("{node} has enough memory again"),
            _("Check which process is using the memory, before the kernel kills services."),
        ),
        "bond-degraded": RuleMessage(
            _("a network link of {node} is down"), _("the network links of {node} are up again"), labels=("master",)
        ),
        "ups-on-battery": RuleMessage(
            _("the UPS {ups} is on battery"),
            _("the UPS {ups} is no longer on battery"),
            risk=_("Unsaved work is lost if the nodes shut down."),
        ),
        "ups-fault": RuleMessage(_("the UPS {ups} has a fault"), _("a fault of the UPS {ups} has ended")),
        "etcd-no-quorum": RuleMessage(_("etcd has lost its quorum"), _("etcd has a quorum again")),
        "virtual-ip-down": RuleMessage(
            _("no node holds the virtual IP {address}"), _("a node holds the virtual IP {address} again")
        ),
        "probe-failed": RuleMessage(
            _("{check} does not work"),
            _("{check} works again"),
            _("The Probes page shows the cause. If this was removed on purpose, set up Prometheus again."),
        ),
        "probes-unknown": RuleMessage(_("the probes on {node} have stopped"), _("the probes on {node} run again")),
        "certificate-expiring": RuleMessage(
            _("a certificate of {service} is about to expire, or has expired"),
            _("no certificate of {service} is about to expire any more"),
        ),
    }


def _disk_messages() -> dict[str, RuleMessage]:
    disk = ("device", "disk")
    recovered = _("a disk in {node} no longer has a fault")
    may_lose = _("The data on this disk may be lost.")
    return {
        "disk-failing": RuleMessage(failed_disk_event(), recovered, risk=may_lose, labels=disk),
        "disk-self-test": RuleMessage(
            _("a disk in {node} has failed a self-test"), recovered, risk=may_lose, labels=disk
        ),
        "disk-errors": RuleMessage(_("a disk in {node} has errors"), recovered, risk=may_lose, labels=disk),
        "disks-unknown": RuleMessage(
            _("the disks of {node} are not checked"), _("the disks of {node} are checked again")
        ),
        "disk-waits": RuleMessage(
            _("the disks of {node} are slow"),
            _("the disks of {node} are no longer slow"),
            _("Find the cause with “Why is it slow?” on the Nodes page. A disk may be failing."),
        ),
        "raid-degraded": RuleMessage(
            _("a RAID array in {node} is degraded"),
            _("a RAID array in {node} is complete again"),
            risk=_("The array may not survive the failure of another disk."),
            labels=("device", "zpool"),
        ),
        "disk-full": RuleMessage(
            _("a file system of {node} is nearly full"), _("the file systems of {node} have space again")
        ),
        "disk-fills": RuleMessage(
            _("a file system of {node} will be full within three days"),
            _("no file system of {node} is about to fill up any more"),
            _("Free up space or add bricks before writes fail."),
        ),
        "thin-pool-data": RuleMessage(
            _("the thin pool {pool} on {node} is nearly full"), _("the thin pool {pool} on {node} has space again")
        ),
        "thin-pool-metadata": RuleMessage(
            _("the thin pool {pool} on {node} is short of space for metadata"),
            _("the thin pool {pool} on {node} has space for metadata again"),
        ),
        "thin-pool-down": RuleMessage(
            _("the thin pool {pool} on {node} refuses writes"),
            _("the thin pool {pool} on {node} accepts writes again"),
            _("Grow or repair the pool."),
            _("Its bricks may lose writes."),
        ),
    }


def _volume_messages() -> dict[str, RuleMessage]:
    return {
        "brick-down": RuleMessage(
            _("a brick of {volume} on {node} is offline"),
            _("a brick of {volume} on {node} is online again"),
            labels=("brick",),
        ),
        "bricks-unknown": RuleMessage(
            _("{node} does not report its bricks"),
            _("{node} reports its bricks again"),
            risk=_("A failure of its bricks would go unnoticed."),
        ),
        "brick-suspect": RuleMessage(
            _("a brick of {volume} on {node} may have lost writes"),
            _("a brick of {volume} on {node} is no longer suspect"),
            risk=_("Clients may read wrong content."),
            labels=("brick",),
        ),
        "replicas-differ": RuleMessage(
            _("the copies of files in {volume} differ"),
            _("the copies in {volume} are no longer known to differ"),
            risk=_("Clients may read wrong content."),
        ),
        "split-brain": RuleMessage(
            _("files in {volume} are in split-brain"),
            _("the split-brain in {volume} is resolved"),
            risk=_("These files have conflicting copies."),
        ),
        "split-brain-unknown": RuleMessage(
            _("volume {volume} cannot be checked for split-brain"),
            _("volume {volume} is checked for split-brain again"),
        ),
        "ceph-warning": RuleMessage(_("Ceph reports a warning"), _("Ceph's warning has ended")),
        "ceph-error": RuleMessage(
            _("Ceph has a serious fault"),
            _("Ceph's serious fault has ended"),
            risk=_("Data in Ceph may be unavailable or damaged."),
        ),
    }


def _failover_messages() -> dict[str, RuleMessage]:
    has_space = _("failover volume {volume} has space again")
    return {
        "failover-volume-down": RuleMessage(
            _("failover volume {volume} is unavailable"), _("failover volume {volume} is available again")
        ),
        "failover-volume-stuck": RuleMessage(
            _("{node} cannot release failover volume {volume}"), _("{node} has released failover volume {volume}")
        ),
        "failover-agent-silent": RuleMessage(
            _("the agent of failover volume {volume} on {node} does not report"),
            _("the agent of failover volume {volume} on {node} reports again"),
            _("Check nascluster-volume@{volume}.service on {node}."),
        ),
        "failover-volume-space": RuleMessage(_("failover volume {volume} is nearly full"), has_space),
        "failover-volume-full": RuleMessage(
            _("failover volume {volume} is full"), _("failover volume {volume} is no longer full")
        ),
        "failover-volume-metadata": RuleMessage(
            _("failover volume {volume} is short of space for metadata"), has_space
        ),
        "failover-pool-space": RuleMessage(
            _("Ceph is short of space for the failover volumes"), _("Ceph has space for the failover volumes again")
        ),
        "failover-volume-damaged": RuleMessage(
            _("a scrub has found damage on failover volume {volume}"),
            _("failover volume {volume} has no known damage any more"),
            risk=_("Damaged files cannot be read."),
        ),
        "failover-snapshot-failed": RuleMessage(
            _("snapshots on failover volume {volume} fail"),
            _("snapshots on failover volume {volume} no longer fail"),
            risk=_("Recent changes have no previous versions."),
        ),
        "failover-limits-lost": RuleMessage(
            _("the size limits on failover volume {volume} cannot be enforced"),
            _("the size limits on failover volume {volume} are maintained again"),
        ),
    }


def _protection_messages() -> dict[str, RuleMessage]:
    check_job = _("The Backups page shows the cause. Remove it, and run the job again.")
    unprotected = _("Recent changes may be in no usable backup.")
    return {
        "snapshot-failed": RuleMessage(
            _("a scheduled snapshot of {volume} has failed"),
            _("the scheduled snapshots of {volume} work again"),
            risk=_("Recent changes have no previous versions."),
        ),
        "backup-failed": RuleMessage(
            _("a backup or restore drill of {backup} has failed"),
            _("a backup or restore drill of {backup} no longer fails"),
            check_job,
            unprotected,
        ),
        "backup-overdue": RuleMessage(
            _("a backup or restore drill of {backup} is overdue"),
            _("a backup or restore drill of {backup} is no longer overdue"),
            check_job,
            unprotected,
        ),
        "backup-missing": RuleMessage(
            _("the last backup of {backup} is missing from its target"),
            _("the target of {backup} has the last backup again"),
            _("Find out who has deleted it, and run the job again."),
            unprotected,
        ),
        "backup-unusual": RuleMessage(
            _("backup {backup} has found unusually many changes"),
            _("the retention of backup {backup} is no longer paused"),
            _("Check that the changes were intended, then resume the retention on the Backups page."),
            _("Files may have been encrypted or deleted. Older backups are kept."),
        ),
        "import-failed": RuleMessage(
            _("the import into {share} has failed or is stuck"),
            _("the import into {share} no longer fails"),
            _("The Shares page shows the cause. Keep the old server until the import is verified."),
            _("The share may lack files of the old server."),
        ),
        "backup-stuck": RuleMessage(
            _("a backup or restore drill of {backup} is stuck on {node}"),
            _("a backup or restore drill of {backup} is no longer stuck on {node}"),
            _("Check that the target and the volumes respond. Then cancel the run, and start it again."),
            unprotected,
        ),
        "verification-stuck": RuleMessage(
            _("the verification of {volume} is stuck on {node}"),
            _("the verification of {volume} is no longer stuck on {node}"),
            _("Check that the disks and the bricks of the volume respond."),
            _("Differences between the copies may go unnoticed."),
        ),
        "move-stuck": RuleMessage(
            _("the move of {share} is stuck on {node}"),
            _("the move of {share} is no longer stuck on {node}"),
            _("Check that the old and the new volume respond."),
        ),
    }
