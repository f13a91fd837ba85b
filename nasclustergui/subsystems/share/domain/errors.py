"""Explain why the domain has refused a step."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.domain.commands import domain_script

# Exit statuses of the scripts
_LOGIN_REJECTED = 81
_ACCOUNT_EXISTS = 82
DNS_UPDATE_FAILED = 83


def domain_error(node: str, command: Command, result: Result) -> CommandFailed | None:
    if not result.status or not any(word.startswith(domain_script("net_ads")) for word in command.argv):
        return None
    explanations = {
        _LOGIN_REJECTED: (_("The domain has rejected the user name or the password."), ""),
        _ACCOUNT_EXISTS: (
            _("The domain already has a computer account with the cluster's name."),
            _("If no other server uses it, join with the existing account (--reuse-account)."),
        ),
        DNS_UPDATE_FAILED: (
            _("The DNS server has not accepted the floating addresses."),
            _("Enter them in DNS yourself. A join can skip the update (--no-dns-update)."),
        ),
    }
    message, hint = explanations.get(result.status, ("", ""))
    return CommandFailed(
        node, str(command), result.status, result.stderr, message=message, hint=hint, stdout=result.stdout
    )
