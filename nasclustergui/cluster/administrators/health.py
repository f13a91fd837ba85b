"""The notice that this workstation's profile is older than the cluster's node list. No I/O."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.session.state import ClusterState


def node_list_problems(state: ClusterState) -> Iterator[Problem]:
    if changes := state.discovery.missed_node_changes:
        yield Problem(
            key="profile/outdated",
            severity=Severity.INFO,
            title=_("The cluster's nodes have changed"),
            text=join_sentences(*changes),
            advice=(_("Update this workstation's profile: nasclustergui cluster update-profile"),),
            action=Action("page", subject="drift", label=_("Show drift")),
        )
