"""Evaluate the responses to commands that change something."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.commands import heal
from nasclustergui.subsystems.gluster.commands.response import (
    PLAIN_FAILURE_PATTERN,
    GlusterResponse,
    plain_text_or_raise,
    rejection_error,
    xml_or_raise,
)
from nasclustergui.subsystems.gluster.commands.values import optional_text

EMPTY_MESSAGES = frozenset({"", "success"})
MAX_OUTPUT_LINES = 5  # for commands other than gluster


def require_change_succeeded(response: GlusterResponse) -> str:
    """Return GlusterFS's message for a successful change, or "" if there is none.

    Raises NasError if the change was rejected or the response cannot be parsed.
    """
    xml = "--xml" in response.command.argv
    match response.command_arguments:
        case ["volume", "heal", _, "split-brain", *_]:
            heal.require_split_brain_resolved(response)
            return ""
        case ["volume", "heal", _, "info", *_]:  # the last step of a disk replacement
            heal.parse_heal_info(response)
            return ""
        case ["volume", "heal", *_]:
            return heal.parse_launch(response)
        case ["system::", *_] | ["volume", "bitrot" | "geo-replication", *_]:  # these may ignore --xml
            xml = response.result.stdout.lstrip().startswith("<")
    if xml:
        root = xml_or_raise(response)
        for snapshot in root.findall("snapDelete/snapshots/snapshot"):
            if optional_text(snapshot, "status") != "Success":
                raise rejection_error(
                    response, optional_text(snapshot, "opErrstr") or _("a snapshot could not be deleted")
                )
        return optional_text(root, "output") or optional_text(root, "opErrstr")
    message = plain_text_or_raise(response)
    if PLAIN_FAILURE_PATTERN.search(message):
        raise rejection_error(response)
    return message.strip()


def summarize_output(command: Command, result: Result) -> tuple[str, ...]:
    """Summarize a successful response for the job output: GlusterFS's own message, or else "done".

    Never returns XML and never raises. A response that cannot be parsed is reported as such.
    """
    if command.argv[0] != "gluster":  # systemctl, cp and the like mostly print nothing
        return tuple(result.stdout.strip().splitlines()[-MAX_OUTPUT_LINES:]) or (_("done"),)
    try:
        # further lines only recommend other commands
        message = require_change_succeeded(GlusterResponse(command, result)).partition("\n")[0].strip()
    except NasError as error:
        return (str(error),)
    return (_("done") if message.lower() in EMPTY_MESSAGES else message,)
