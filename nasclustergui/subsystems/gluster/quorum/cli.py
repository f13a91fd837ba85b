"""The command `gluster volume quorum`."""

from argparse import Namespace
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli import QUORUM_RULE_SYNTAX
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, GlusterState, Volume
from nasclustergui.subsystems.gluster.quorum import text as quorum_text
from nasclustergui.subsystems.gluster.quorum.model import (
    BrickSetQuorum,
    QuorumStatus,
    describe_rule,
    effective_quorum_type,
    quorum_status,
)
from nasclustergui.subsystems.gluster.quorum.plans import plan_client_quorum, plan_ratio, plan_server_quorum


def quorum(session: Session, options: Namespace) -> Exit:
    state, volume = read_pool_and_volume(session, options)
    if options.words:
        return run_plan_command(session, _build_plan(options.words, volume, state, session.profile.name), options)
    status = quorum_status(volume, state)
    if options.json:
        print_json(_status_json(volume, status))
    else:
        _print_status(volume, status)
    return Exit.OK


def _build_plan(arguments: list[str], volume: Volume, state: GlusterState, cluster: str) -> Plan:
    match arguments:
        case [("auto" | "none" | "default") as kind]:
            return plan_client_quorum(volume, kind, count=0, state=state, cluster=cluster)
        case ["fixed", n] if n.isdecimal():
            return plan_client_quorum(volume, "fixed", int(n), state, cluster)
        case ["server", ("on" | "off") as switch]:
            return plan_server_quorum(volume, switch == "on", state, cluster)
        case ["ratio", ratio]:
            return plan_ratio("" if ratio == "default" else ratio, state, cluster)
    raise InvalidInput(
        _("“{arguments}” is not a valid quorum setting.").format(arguments=" ".join(arguments)),
        field="words",
        hint=_("Use one of: {forms}.").format(forms=QUORUM_RULE_SYNTAX.replace("|", " | ")),
    )


def _print_status(volume: Volume, status: QuorumStatus) -> None:
    for set_quorum in status.sets:
        print_line(
            _("Set {n}: {status}. {count}.").format(
                n=set_quorum.number,
                status=quorum_text.brick_set_label(set_quorum),
                count=quorum_text.brick_set_count_text(set_quorum),
            )
        )
        print_line("  " + describe_rule(volume, set_quorum.bricks))
    server = status.server_quorum
    text = _("Server quorum: {status}. {text} {spare}")
    print_line(
        text.format(
            status=quorum_text.server_label(server),
            text=quorum_text.server_rule_text(server),
            spare=quorum_text.server_margin_text(server),
        )
    )
    losses = [
        (
            quorum_text.loss_title(loss),
            quorum_text.availability_label(loss.impact),
            quorum_text.availability_text(loss.impact),
        )
        for loss in status.simulated_losses
    ]
    print_table([(_("Failure"), _("Clients"), _("Consequences")), *losses])


def _status_json(volume: Volume, status: QuorumStatus) -> dict[str, Any]:
    replicated = volume.type in REPLICATED_TYPES
    return {
        "volume": volume.name,
        "client_quorum": effective_quorum_type(volume) if replicated else None,
        "server_quorum": pick_by_json_names(status.server_quorum, "enforced peers connected needed"),
        "now": status.current_impact.availability,
        "sets": [_brick_set_json(set_quorum) for set_quorum in status.sets],
        "losses": [
            {"what": loss.name, "brick_of": loss.parent_node or None, "gone_already": loss.already_down}
            | pick_by_json_names(loss.impact, "reach lost_share server_quorum_lost")
            | {"unhealed_lost": loss.impact.loses_unhealed_files}
            for loss in status.simulated_losses
        ],
    }


def _brick_set_json(set_quorum: BrickSetQuorum) -> dict[str, Any]:
    return {
        "number": set_quorum.number,
        "bricks": [brick.name for brick in set_quorum.bricks],
        "up": set_quorum.up_count,
        "not_known": set_quorum.unknown_count,
        **pick_by_json_names(set_quorum, "needed needed_with_first"),
        "access": set_quorum.access.name.lower(),
        "access_to_unhealed": set_quorum.unhealed_file_access.name.lower(),
        "heal_pending": set_quorum.heal_pending,
    }
