"""The cluster's own buckets as targets of backup jobs."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from urllib.parse import urlsplit

from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.object_storage import OfferedBucket
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.backup.model import BackupJob, BackupState, BackupTarget, TargetKind
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind
from nasclustergui.subsystems.ceph.s3.client_settings import endpoint_url, region_of
from nasclustergui.subsystems.ceph.s3.model import Bucket, PublicAccess, Versioning


def offered_buckets(ceph: CephState | None) -> Iterator[OfferedBucket]:
    if ceph is None or not (url := endpoint_url(ceph)):
        return
    store = ceph.object_store
    for bucket in store.buckets:
        if (owner := store.user(bucket.owner)) and not owner.is_suspended:
            yield OfferedBucket(
                bucket.name_for_owner,
                url,
                region=region_of(ceph),
                key_id=next((key.id for key in owner.own_keys), ""),
                ca_certificate=ceph.gateway_service.ca_certificate,
            )


def target_warnings(job: BackupJob, ceph: CephState | None, backups: BackupState | None) -> tuple[Consequence, ...]:
    """Return what speaks against the job's target, if that is a bucket of this cluster."""
    if ceph is None or not job.sources or not _is_served_by(ceph, job.target):
        return ()
    volumes = {source.volume for source in job.sources}
    protected = {node.name for node in backups.nodes if not volumes.isdisjoint(node.volumes)} if backups else set()
    warnings = [_location_warning(protected.intersection(osd.node for osd in ceph.osds))]
    key = ceph.object_store.key(job.target.access_key)
    tenant = key.user_id.rpartition("$")[0] if key else ""
    if bucket := ceph.object_store.bucket(f"{tenant}/{job.target.bucket}" if tenant else job.target.bucket):
        warnings += _bucket_warnings(bucket, folder=f"{job.target.path}/".lstrip("/"))
    return tuple(warnings)


def _is_served_by(ceph: CephState, target: BackupTarget) -> bool:
    """Recognize the cluster by its access key, whatever name the target uses, or else by its address."""
    if target.kind is not TargetKind.S3:
        return False
    hosts = {each.host for gateway in ceph.daemons_of(DaemonKind.GATEWAY) for each in gateway.listeners}
    hosts.add(urlsplit(ceph.gateway_service.url).hostname or "")
    return ceph.object_store.key(target.access_key) is not None or urlsplit(target.url).hostname in hosts


def _location_warning(shared_nodes: Collection[str]) -> Consequence:
    advice = _("Add a job with a target outside the cluster.")
    if not shared_nodes:
        return Consequence(Severity.WARN, _("The bucket belongs to the same cluster"), advice)
    text = _("It helps against deleted files, but not against the loss of {nodes}.")
    return Consequence(
        Severity.WARN,
        _("The bucket is on the machines that it protects"),
        join_sentences(text.format(nodes=summarize_names(sorted(shared_nodes))), advice),
    )


def _bucket_warnings(bucket: Bucket, folder: str) -> Iterator[Consequence]:
    rules = [
        rule
        for rule in bucket.rules
        if rule.is_enabled and (rule.prefix.startswith(folder) or folder.startswith(rule.prefix))
    ]
    if expiring := [rule.id for rule in rules if rule.days or rule.date]:
        text = _("New backups share data with old ones. Delete or narrow these rules: {rules}.")
        title = _("Expiry rules would damage the repository")
        yield Consequence(Severity.CRITICAL, title, text.format(rules=summarize_names(expiring)))
    if bucket.public_access is PublicAccess.WRITE:
        yield Consequence(Severity.CRITICAL, _("Anyone can delete the backups, because the bucket is public"))
    if bucket.versioning is Versioning.ENABLED and not any(rule.noncurrent_days for rule in rules):
        text = _("The bucket keeps versions. Add an expiry rule for noncurrent versions.")
        yield Consequence(Severity.WARN, _("Removing old backups frees no space"), text)


@rebuildable_from_fresh_state
def with_target_warnings(plan: Plan, warnings: tuple[Consequence, ...]) -> Plan:
    return replace(plan, consequences=sort_by_severity((*warnings, *plan.consequences))) if warnings else plan
