"""The command `gluster volume quota`."""

from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_count
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_without_status, require_volume, run_query
from nasclustergui.subsystems.gluster.quota import plans
from nasclustergui.subsystems.gluster.quota.model import QUOTA_SETTINGS, DirectoryQuota, QuotaLimit
from nasclustergui.subsystems.gluster.quota.read import read_quota
from nasclustergui.subsystems.gluster.quota.text import quota_columns, sharding_problem, status_label
from nasclustergui.ui.tables.columns import Column, build_text_rows

USAGE = "gluster volume quota NAME limit-usage /PATH SIZE [PERCENT]"


def run(session: Session, options: Namespace) -> Exit:
    state = read_pool_without_status(session)
    volume = require_volume(state, options.name)
    target = plans.QuotaTarget(volume, run_query(session, read_quota, volume), state, session.profile.name)
    if options.words == ["list"]:
        return _print_limits(target, options)
    return run_plan_command(session, _build_plan(target, options.words), options)


def _build_plan(target: plans.QuotaTarget, words: list[str]) -> Plan:
    match words:
        case ["enable" | "disable" as word]:
            return (plans.plan_enable if word == "enable" else plans.plan_disable)(target)
        case ["limit-usage" | "limit-objects" as word, path, amount, *soft] if len(soft) <= 1:
            return plans.plan_limit(
                target, path, amount, soft_percent="".join(soft), is_object_limit=word == "limit-objects"
            )
        case ["remove" | "remove-objects" as word, path]:
            return plans.plan_remove(target, path, is_object_limit=word == "remove-objects")
        case [setting, value] if setting in QUOTA_SETTINGS:
            return plans.plan_setting(target, setting, value)
    raise InvalidInput(_("This is not a valid quota subcommand."), field="words", hint=USAGE)


def _print_limits(target: plans.QuotaTarget, options: Namespace) -> Exit:
    quota = target.quota
    empty_text = _("No limits are set on {volume}.")
    if not quota.enabled:
        empty_text = _("Quotas are disabled on {volume}.")
    elif not quota.daemons:
        empty_text = _("Volume {volume} is not started, so gluster reports no limits.")
    if not options.json and (problem := sharding_problem(quota)):
        print_line(join_sentences(problem.title, problem.text))
    limits = [_directory_json(directory) for directory in quota.limits]
    data = {"enabled": quota.enabled, "settings": dict(quota.settings), "limits": limits}
    return print_result(
        options, data, build_text_rows(_columns(), quota.limits), empty_text.format(volume=target.volume.name)
    )


def _columns() -> tuple[Column[DirectoryQuota], ...]:
    """Return the window's columns, but with the file count written out and the status last."""
    directory, _state, used_percent, used_bytes, limit, free, soft, _files = quota_columns()
    files = Column[DirectoryQuota](
        _("Files"),
        lambda quota: (
            quota.object_limit and f"{format_count(quota.object_limit.used)} / {format_count(quota.object_limit.hard)}"
        ),
    )
    state = Column[DirectoryQuota](_("Status"), lambda quota: status_label(quota)[1])
    return directory, used_percent, used_bytes, limit, free, soft._replace(title=_("Soft")), files, state


def _directory_json(directory: DirectoryQuota) -> dict[str, Any]:
    path = directory.path.encode("utf-8", "backslashreplace").decode()
    return {
        "path": path,
        "state": directory.status.value,
        "size": _limit_json(directory.size_limit),
        "objects": _limit_json(directory.object_limit),
    }


def _limit_json(limit: QuotaLimit | None) -> dict[str, Any] | None:
    if limit is None:
        return None
    data = (
        pick_by_json_names(limit, "hard soft")
        | {"soft_percent": limit.soft_percent}
        | pick_by_json_names(limit, "used available")
    )
    return data | {"rounded": limit.rounded}
