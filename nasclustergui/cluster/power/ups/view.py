"""The UPS on the Nodes page (Qt)."""

from nasclustergui.cluster.power.health import ups_problems
from nasclustergui.cluster.power.ups.report import ups_summaries
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import join_sentences
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.widgets.banner import Banner


def show_ups(banner: Banner, state: ClusterState) -> None:
    """Update the banner, and hide it if there is no UPS."""
    summaries = ups_summaries(state.discovery.ups)
    if summaries:
        problems = list(ups_problems(state))
        severity = max((problem.severity for problem in problems), default=Severity.INFO)
        text = join_sentences(*(problem.title for problem in problems[:3]))
        banner.set_message(severity.name.lower(), "\n".join(summaries), text)
    banner.setVisible(bool(summaries))
