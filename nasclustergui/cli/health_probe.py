"""`status --health-probe`: read a cluster once, without secrets or prompts, and print its health as JSON.

The window runs this as a child process for its list of clusters; see `local.health_check`.
"""

from argparse import Namespace
from contextlib import closing
from dataclasses import asdict

from nasclustergui.cli.check import unreadable_reason
from nasclustergui.cluster.verdict import compute_verdict, find_problems
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.terminal import print_json
from nasclustergui.core.cluster_health import ClusterHealth
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.prompts import LoginPrompt, PromptKind
from nasclustergui.local import profiles
from nasclustergui.local.profiles import selected_profile_file
from nasclustergui.local.secret_store import SecretStore, StoreOrPromptCredentials
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState


def probe(options: Namespace) -> int:
    profile = profiles.load_profile(selected_profile_file(options.cluster))
    declined_prompts: list[LoginPrompt] = []
    # Without the keyring, which may open a dialog of its own.
    credentials = StoreOrPromptCredentials(SecretStore(load_keyring=lambda: None), declined_prompts.append)
    with closing(Session(profile, credentials)) as session:
        session.nodes.connect_all()
        session.skip_slow_nodes()
        state = run_without_progress(
            "health", lambda job: session.add_probe_results(session.read_all_with_details(job), job)
        )
    # A missing passphrase does no harm if another key works, and otherwise the login is refused.
    lacks_password = any(prompt.kind is not PromptKind.PASSPHRASE for prompt in declined_prompts)
    print_json(asdict(summarize_health(state, lacks_password)))
    return Exit.OK


def summarize_health(state: ClusterState, lacks_password: bool) -> ClusterHealth:
    """Return the overall status. What could not be read for want of a login is not reported as the cluster's fault."""
    refused = [node for node in state.nodes.nodes if node.connection_state is LinkState.LOGIN_REFUSED]
    unreadable = unreadable_reason(state)
    if any(node.host_key_untrusted for node in refused):
        title = _("Open the cluster to check the host keys of its nodes.")
        return ClusterHealth(Severity.UNKNOWN, _("Host key not accepted"), title, needs_user=True)
    verdict = compute_verdict(state, find_problems(state))
    is_certainly_critical = verdict.severity is Severity.CRITICAL and not unreadable
    if refused or (lacks_password and not is_certainly_critical):
        title = _("Open the cluster to log in. Background checks use no passwords.")
        return ClusterHealth(Severity.UNKNOWN, _("Login required"), title, needs_user=True)
    if not any(node.online for node in state.nodes.nodes):
        return ClusterHealth(Severity.UNKNOWN, _("Unreachable"), _("No node responds to this workstation."))
    if unreadable and verdict.severity < Severity.UNKNOWN:
        return ClusterHealth(Severity.UNKNOWN, _("Unknown"), unreadable)
    return ClusterHealth(verdict.severity, verdict.label, verdict.title)
