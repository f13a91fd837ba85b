"""Give restored folders their quota limits back. The bricks store them apart from the files. No I/O."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from nasclustergui.cluster.file_server.restore.model import FileRestoreSpec, RestorePreview, SavedLimit, is_within
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count, format_size
from nasclustergui.subsystems.gluster.model import is_quota_enabled
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget, plan_limit


@dataclass(frozen=True)
class LimitRestoration:
    """What follows the files. `lost_paths` are the folders that get no limit back; None if they are unknown."""

    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    locked_resources: tuple[str, ...] = ()
    lost_paths: tuple[str, ...] | None = ()


def restored_limits(saved: Sequence[SavedLimit], spec: FileRestoreSpec, preview: RestorePreview) -> list[SavedLimit]:
    """Return the limits of the folders that the restore creates or merges into, each with the path that it gets."""
    limits = []
    for limit in (limit for limit in saved if limit.volume == spec.point.volume):
        folder = limit.path.strip("/")
        if folder in preview.created_parents:
            limits.append(limit)
        for path, destination in zip(spec.paths, preview.destinations, strict=True):
            if is_within(folder, path):
                names = filter(None, (destination, folder.removeprefix(path).lstrip("/")))
                limits.append(replace(limit, path="/" + "/".join(names)))
    return sorted(limits, key=lambda limit: limit.path)


def plan_limits(limits: Sequence[SavedLimit], target: QuotaTarget) -> LimitRestoration:
    """A limit that a folder has now is kept, and quotas that are turned off stay off."""
    if not is_quota_enabled(target.volume.options):
        return lost_limits(limits, _("Quotas are not enabled on {volume}.").format(volume=target.volume.name))
    present = {limit: _present_amount(target, limit) for limit in limits}
    missing = [limit for limit in limits if present[limit] is None]
    plans = [plan_saved_limit(target, limit) for limit in missing]
    consequences = [*_warnings(plans), *regained_limits(missing)]
    if changed := [limit for limit in limits if present[limit] not in (None, limit.hard)]:
        title = _("Folders keep their present quota limits instead of the earlier ones")
        consequences.append(Consequence(Severity.INFO, title, _describe(changed)))
    return LimitRestoration(
        steps=tuple(step for plan in plans for step in plan.steps),
        consequences=tuple(dict.fromkeys(consequences)),
        locked_resources=tuple(dict.fromkeys(resource for plan in plans for resource in plan.locked_resources)),
    )


def plan_saved_limit(target: QuotaTarget, limit: SavedLimit) -> Plan:
    return plan_limit(target, limit.path, str(limit.hard), limit.soft_percent, is_object_limit=limit.is_object_limit)


def regained_limits(limits: Sequence[SavedLimit]) -> Iterator[Consequence]:
    if limits:
        yield Consequence(Severity.INFO, _("Folders get their quota limits back"), _describe(limits))


def lost_limits(limits: Sequence[SavedLimit], reason: str) -> LimitRestoration:
    if not limits:
        return LimitRestoration()
    title = _("Folders do not get their quota limits back")
    warning = Consequence(Severity.WARN, title, join_sentences(_describe(limits), reason))
    return LimitRestoration(consequences=(warning,), lost_paths=tuple(dict.fromkeys(limit.path for limit in limits)))


def unknown_limits(error: NasError) -> LimitRestoration:
    warning = Consequence(Severity.WARN, _("Any quota limits of the folders are not restored"), str(error))
    return LimitRestoration(consequences=(warning,), lost_paths=None)


def _present_amount(target: QuotaTarget, limit: SavedLimit) -> int | None:
    directory = target.quota.for_path(limit.path)
    if directory is None:
        return None
    present = directory.object_limit if limit.is_object_limit else directory.size_limit
    return present.hard if present else None


def _warnings(plans: Sequence[Plan]) -> Iterator[Consequence]:
    return (each for plan in plans for each in plan.consequences if each.severity is not Severity.INFO)


def _describe(limits: Sequence[SavedLimit]) -> str:
    def amount(limit: SavedLimit) -> str:
        if limit.is_object_limit:
            return _("{count} files and folders").format(count=format_count(limit.hard))
        return format_size(limit.hard)

    return summarize_names((f"{printable(limit.path)} ({amount(limit)})" for limit in limits), limit=10)
