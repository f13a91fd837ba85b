"""The problem of an unfinished replacement of the credentials, and advice for those whom one locks out. No I/O."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.session.state import ClusterState


def credential_problems(state: ClusterState) -> Iterator[Problem]:
    if state.discovery.is_replacing_credentials:
        yield Problem(
            key="credentials/unfinished",
            severity=Severity.WARN,
            title=_("Old credentials may still work"),
            text=_("The replacement of the credentials is unfinished."),
            advice=(_("Finish it on this workstation (“cluster replace-credentials”)."),),
            action=Action("cluster.replace_credentials", subject="", label=_("Replace credentials…")),
        )


def locked_out_advice() -> str:
    return _(
        "If another administrator has replaced the cluster's credentials, ask them to admit a new SSH key of yours "
        "(“nasclustergui cluster authorize-key”), and for a new certificate (“nasclustergui certificates add-admin”)."
    )
