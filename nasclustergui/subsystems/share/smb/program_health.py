"""Report the shares from earlier releases whose file modes keep Windows from starting programs."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.availability import is_share_disabled
from nasclustergui.subsystems.share.config.parameters import ALLOW_EXECUTE
from nasclustergui.subsystems.share.model.state import ShareState


def program_problems(state: ShareState) -> Iterator[Problem]:
    for share in state.shares:
        if share.refuses_programs and not is_share_disabled(share):
            refusal = _("If that is intended, set “{setting}” for the share with “net conf setparm”.")
            yield Problem(
                key=f"share/smb/{share.name}/programs",
                severity=Severity.WARN,
                title=_("Programs cannot be started from share {name}").format(name=share.name),
                text=_("Its files lack the execute right, so Samba also refuses to open them for full access."),
                advice=(
                    _("Allow programs on the Shares page, or with “share allow-programs”."),
                    refusal.format(setting=f"{ALLOW_EXECUTE} = no"),
                ),
                action=Action("share.smb.allow-programs", subject=share.name, label=_("Allow programs…")),
                subject=share.name,
            )
