"""Handlers for `balancer config …`."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_message
from nasclustergui.console.terminal import print_json, print_line, print_stderr, write_bytes
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import SECRET_MASK, mask_secret_patterns
from nasclustergui.core.plan import Plan
from nasclustergui.core.text_encoding import decode_text
from nasclustergui.local.files import read_file, read_standard_input
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.cli.run import read_certificates, read_state, run_planner
from nasclustergui.subsystems.balancer.consequences import added_certificates
from nasclustergui.subsystems.balancer.document import MAX_CONFIG_BYTES
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.subsystem import BALANCER


def show(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    if not options.node:
        plans.require_common_config(state)  # Raises if the nodes' configurations differ.
    host = next((host for host in state.configurable_hosts if options.node in ("", host.node)), None)
    if host is None:
        raise NotFound(_("{node} is not an available HAProxy node.").format(node=options.node), field="node")
    text = host.raw_config.decode("utf-8", "replace")
    shown = text if options.reveal else mask_secret_patterns(text)
    if options.json:
        print_json({"node": host.node, "files": host.config_files, "text": shown})
    elif options.reveal:
        write_bytes(host.raw_config)
    else:
        for line in shown.splitlines():
            print_line(line.expandtabs(4), keep_nbsp=True)
    if shown != text:
        print_stderr(_("Secrets are masked. Add --reveal to get a copy for editing."))
    return Exit.OK


def check(session: Session, options: Namespace) -> Exit:
    text = _read_config_file(options.file)
    state = read_state(session)
    if unusable := next((host for host in state.hosts if host not in state.configurable_hosts), None):
        print_stderr(unusable.error or _("HAProxy is not installed on {node}").format(node=unusable.node))
    nodes = [host.node for host in state.configurable_hosts]
    if not nodes:
        raise InvalidInput(_("Load balancers cannot be changed at the moment."))
    run_query(
        session, _("Check the new configuration"), partial(session.require_manager(BALANCER).validate, text, nodes)
    )
    message = _("HAProxy on {nodes} accepts the configuration.").format(nodes=", ".join(nodes))
    return print_message(options, {"accepted_by": nodes}, message)


def apply(session: Session, options: Namespace) -> Exit:
    new = _read_config_file(options.file)

    def planner(state: BalancerState, cluster: str) -> Plan:
        old = plans.require_common_config(state)
        if new.count(SECRET_MASK.encode()) > old.count(SECRET_MASK.encode()) and _has_masked_line(old, new):
            hint = _("Start from the output of: nasclustergui balancer config show --reveal")
            raise InvalidInput(_("The file contains masked secrets instead of the real ones."), hint=hint, field="file")
        certificates = read_certificates(session, options, added_certificates(old, new))
        return plans.plan_replace_config(state, old, new, cluster, certificates)

    return run_planner(session, options, planner)


def _has_masked_line(old: bytes, new: bytes) -> bool:
    def lines(text: str) -> set[str]:
        return {" ".join(line.split()) for line in text.splitlines()}

    before = old.decode("utf-8", "replace")
    return bool((lines(mask_secret_patterns(before)) - lines(before)) & lines(new.decode("utf-8", "replace")))


def _read_config_file(file: str) -> bytes:
    """Return it as HAProxy needs it: without a byte order mark, and not in UTF-16. Other bytes are kept."""
    content = read_standard_input(MAX_CONFIG_BYTES) if file == "-" else read_file(file, MAX_CONFIG_BYTES)
    name = _("Standard input") if file == "-" else file
    return decode_text(content, name, errors="surrogateescape").encode(errors="surrogateescape")
