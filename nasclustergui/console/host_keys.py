"""Decide on the command line whether to accept an unknown or changed SSH host key."""

from collections.abc import Collection

from nasclustergui.console.terminal import ask_yes_no, is_interactive, print_stderr
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown
from nasclustergui.core.i18n import _
from nasclustergui.remote.ssh.host_keys import fingerprint_command


def confirm_host_key(error: HostKeyUnknown, fingerprints: Collection[str]) -> bool:
    """Return whether the key's fingerprint was given as an argument or is confirmed at the terminal."""
    if fingerprints:
        return error.fingerprint in fingerprints
    print_stderr(
        _("{machine} presents a host key that is unknown to this workstation:").format(machine=error.machine_label)
    )
    print_stderr(f"  {error.host} {error.key_type} {error.fingerprint}")
    print_stderr(
        _("To verify it, run this on the machine's own console: {command}").format(
            command=fingerprint_command(error.key_type)
        )
    )
    return is_interactive() and ask_yes_no(_("Do the fingerprints match? [y/N] "))


def confirm_changed_host_key(error: HostKeyChanged, fingerprints: Collection[str]) -> bool:
    """Return whether the new key's fingerprint was given as an argument. A mere "yes" never replaces a key."""
    if error.presented_fingerprint in fingerprints:
        return True
    if fingerprints:
        mismatch = _("The key that {machine} presents has none of the given fingerprints.")
        print_stderr(mismatch.format(machine=error.machine_label))
    text = _(
        "The host key of {machine} has changed. To replace it, run “{command}” on the machine's own console, "
        "and pass the fingerprint to “nasclustergui profile trust”."
    )
    print_stderr(text.format(machine=error.machine_label, command=fingerprint_command(error.key_type)))
    return False
