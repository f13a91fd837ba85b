"""The problems that a verification finds or has."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.gluster.brick_health import volume_problem
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.replicas.after_heal import comparison_problems, uncompared_sets


def verification_problems(volume: Volume) -> Iterator[Problem]:
    verification = volume.verification
    action = Action("gluster.verify", volume.name, _("Show verification"))
    yield from _difference_problems(volume, action)
    yield from _removal_problems(volume)
    yield from _hidden_directory_problems(volume)
    yield from comparison_problems(volume)
    if verification.read_error:
        title = _("Volume {volume}: the result of the verification is unknown")
        yield volume_problem(
            volume, "verification", Severity.UNKNOWN, title, verification.read_error, advice=(), action=action
        )
    elif verification.error and all(brick.online for brick in volume.bricks):
        title = _("Volume {volume}: the verification is interrupted")
        advice = _("The nodes try again every minute. If a node lacks the program, resume the verification.")
        yield volume_problem(
            volume, "verification", Severity.WARN, title, printable(verification.error), advice=(advice,), action=action
        )
    elif verification.is_overdue:
        title = _("Volume {volume}: the scheduled verification is overdue")
        text = _("It has not started, or the previous one has not finished.")
        advice = _("Save the schedule again. If the verification takes too long, raise its speed limit.")
        yield volume_problem(volume, "verification", Severity.WARN, title, text, advice=(advice,), action=action)


def _difference_problems(volume: Volume, action: Action) -> Iterator[Problem]:
    verification = volume.verification
    if count := verification.difference_count:
        title = ngettext(
            "Volume {volume}: {n} entry differs between the bricks",
            "Volume {volume}: {n} entries differ between the bricks",
            count,
        )
        text = _("What a client reads depends on the brick that answers. Self-heal does not know of this.")
        advice = [_("Repair the differences before you remove or replace a brick.")]
        if volume.disperse:
            text = _("These entries have less redundancy than the volume. Self-heal does not know of this.")
            advice = [_("Run a full heal or reset the brick that differs, then verify again.")]
        if any(report.unreadable_count for report in verification.sets):
            advice.append(_("A brick cannot read some of its copies. Check its file system, or replace the brick."))
        if any(report.difference_count and not report.rules for report in verification.sets):
            advice.insert(
                0, _("Run “cluster upgrade” first. The nodes then drop what is only GlusterFS's bookkeeping.")
            )
        may_be_repaired = volume.suspect_bricks or verification.is_running or uncompared_sets(volume)
        yield volume_problem(
            volume,
            "differences",
            Severity.CRITICAL,
            title,
            text,
            advice=tuple(advice),
            action=action,
            resolution=Resolution.UNCERTAIN if may_be_repaired else Resolution.MANUAL,
            n=format_count(count),
        )
    if count := verification.minor_count:
        title = ngettext(
            "Volume {volume}: internal attributes of {n} entry differ between the bricks",
            "Volume {volume}: internal attributes of {n} entries differ between the bricks",
            count,
        )
        text = _("Clients are not affected: only root can see these attributes.")
        advice = [_("Compare the values, and repair the entries when it suits you.")]
        yield volume_problem(
            volume,
            "minor-differences",
            Severity.WARN,
            title,
            text,
            advice=tuple(advice),
            action=action,
            n=format_count(count),
        )


def _hidden_directory_problems(volume: Volume) -> Iterator[Problem]:
    by_node = group_by_key((item.node, printable(item.path)) for item in volume.verification.hidden_directories)
    for node, paths in by_node.items():
        title = ngettext(
            "Volume {volume}: clients of {node} cannot open a moved folder",
            "Volume {volume}: clients of {node} cannot open some moved folders",
            len(paths),
        )
        text = _(
            "The files are intact: {paths}. If a folder is moved into one that it used to contain, "
            "GlusterFS on another node can take that for a loop."
        )
        advice = _("Reboot {node}, or move the folder elsewhere through the node that moved it.")
        yield volume_problem(
            volume,
            f"hidden-directories/{node}",
            Severity.WARN,
            title,
            text.format(paths=summarize_names(paths)),
            advice=(advice.format(node=node),),
            action=Action("node.reboot", node, _("Reboot…")),
            resolution=Resolution.MANUAL,
            node=node,
        )


def _removal_problems(volume: Volume) -> Iterator[Problem]:
    summaries = [summary for summary in volume.verification.replaced if summary.removed_count]
    if count := sum(summary.removed_count for summary in summaries):
        title = ngettext(
            "Volume {volume}: a repair has removed {n} entry",
            "Volume {volume}: a repair has removed {n} entries",
            count,
        )
        examples = [f"{printable(path)} ({item.brick})" for item in summaries for path in item.removed_examples]
        text = _("The other bricks lacked these names, so they counted as deleted. The copies are kept: {paths}")
        text = text.format(paths=", ".join([*examples, "…"] if count > len(examples) else examples))
        advice = _("Check the list of replaced copies. Put back what is still needed, and acknowledge the rest.")
        action = Action("gluster.replaced", volume.name, _("Show replaced copies"))
        yield volume_problem(
            volume, "removed", Severity.WARN, title, text, advice=(advice,), action=action, n=format_count(count)
        )
