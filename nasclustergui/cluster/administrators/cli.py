"""Handlers for `cluster authorize-key`, `update-profile`, `publish-nodes` and the steps that exported scripts call."""

from argparse import Namespace
from functools import partial
from pathlib import Path

from nasclustergui.cluster.administrators.keys import plan_authorize_key
from nasclustergui.cluster.administrators.node_list_plans import plan_node_list_step, plan_update_profile
from nasclustergui.cluster.administrators.read import read_key_facts, read_node_changes
from nasclustergui.cluster.credentials.authorized_keys import parse_public_key
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput, ReadOnly
from nasclustergui.core.i18n import _
from nasclustergui.local.toml_files import read_text
from nasclustergui.session.node_list.driver import TRUST
from nasclustergui.session.node_list.model import NodeEvent
from nasclustergui.session.node_list.steps import record_step, trust_step
from nasclustergui.session.session import Session


def authorize_key(session: Session, options: Namespace) -> Exit:
    _require_live_cluster(session)
    key = parse_public_key(read_text(Path(options.file)))
    if key is None:
        raise InvalidInput(
            _("{file} does not hold exactly one public SSH key.").format(file=options.file), field="file"
        )
    names = list(session.nodes)
    facts = run_without_progress(_("Checking the nodes…"), partial(read_key_facts, session, names))
    return run_plan_command(session, plan_authorize_key(facts, key, names, session.profile.name), options)


def update_profile(session: Session, options: Namespace) -> Exit:
    _require_live_cluster(session)
    changes = run_without_progress(_("Checking the nodes…"), partial(read_node_changes, session, list(session.nodes)))
    return run_plan_command(session, plan_update_profile(session.profile, changes), options)


def publish_nodes(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_node_list_step(session.profile, record_step(NodeEvent.ALL)), options)


def run_step(session: Session, options: Namespace) -> Exit:
    match options.words:
        case (action, host, *keys) if action == TRUST:
            step = trust_step(host, keys)
        case (event, *arguments) if event in tuple(NodeEvent):
            step = record_step(NodeEvent(event), *arguments)
        case _:
            raise InvalidInput(_("“{command}” is not supported.").format(command=" ".join(options.words)))
    return run_plan_command(session, plan_node_list_step(session.profile, step), options)


def _require_live_cluster(session: Session) -> None:
    if session.playback is not None:
        raise ReadOnly(session.profile.playback_mode_message)
