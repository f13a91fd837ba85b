"""Classify a response of the gluster CLI as success or a specific error.

No single indicator is reliable. The CLI reports a rejection with exit status 0 and `opRet` -1, a hung glusterd with an
error line plus a valid empty document, and a stopped glusterd with plain text. XML is never extracted from surrounding
text: a response that is not exactly as expected is an error.
"""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.commands.document import Element, MalformedDocument, parse_document

MAX_DETAILS_LENGTH = 4000  # characters of output kept in an error's details
COMMAND_NOT_EXECUTABLE = 126  # the exit status of the shell
COMMAND_NOT_FOUND = 127  # the exit status of the shell
TIMEOUT_PATTERN = re.compile(r"^\s*Error\s*:\s*Request timed out", re.MULTILINE | re.IGNORECASE)
DAEMON_DOWN = re.compile(
    r"Connection failed\.\s*Please check if gluster(d| daemon) is (operational|running)", re.IGNORECASE
)
NOT_UTF8 = re.compile(r"not proper UTF-8")
CONFIRMATION_PROMPT = re.compile(r"\(y/n\)")
NO_SUCH_PROGRAM = re.compile(r"gluster: (command )?not found|No such file or directory.*gluster")
CANNOT_START = re.compile(
    r"gluster: (error while loading shared libraries|symbol lookup error|Permission denied|.*Exec format error).*"
)
PLAIN_FAILURE_PATTERN = re.compile(
    r"\bunsuccessful\b|\bfailed\b|\bfailure\b|^\s*error\b|\bunrecognized (word|command)\b|\binvalid (option|syntax)\b",
    re.IGNORECASE | re.MULTILINE,
)
READ_ONLY_WORDS = frozenset({"info", "status", "list", "get", "statistics", "help", "help-xml", "list-objects"})


@dataclass(frozen=True)
class GlusterResponse:
    """The response to a gluster command. `node` is the node that ran it; error messages start with its name."""

    command: Command
    result: Result
    node: str = "gluster"

    @property
    def command_arguments(self) -> tuple[str, ...]:
        """The command's arguments, without `gluster` and its options."""
        argv = tuple(str(word) for word in self.command.argv)
        rest = argv[1:] if argv and argv[0].rsplit("/", 1)[-1] == "gluster" else argv
        while rest and rest[0].startswith("--") and rest[0] not in ("--version", "--help"):
            rest = rest[1:]
        return rest

    @property
    def is_change(self) -> bool:
        """Whether the command changes something, in which case a timeout leaves its outcome unknown."""
        match self.command_arguments:  # By position, because a volume or snapshot may have a name such as "info"
            case ["volume", "set", "help" | "help-xml"]:
                return False
            case ["volume", "heal" | "profile" | "quota", _volume, action, *_]:
                return action not in READ_ONLY_WORDS
            case ["volume", "bitrot" | "geo-replication" | "rebalance" | "remove-brick", *_, action]:
                return action not in ("status", "detail", "config")  # Without an option, "config" only lists them
            case [_group, action, *_]:
                return action not in READ_ONLY_WORDS
            case _:
                return False


def xml_or_raise(response: GlusterResponse, root: str = "cliOutput") -> Element:
    """Return the XML document of a successful response.

    Raises:
        CommandFailed: GlusterFS rejected the command.
        LockBusy: Another operation holds the lock.
        ServiceDown: glusterd is not running or not responding.
        UnexpectedOutput: The response is empty, truncated or not XML.
    """
    raise_if_glusterd_down(response)
    document = _parse_xml(response)
    if document.tag != root:
        raise unexpected_output_error(response, _("unexpected root element “{tag}”").format(tag=document.tag[:40]))
    if root == "cliOutput":
        _ensure_accepted(response, document)
    elif response.result.status:
        raise rejection_error(response)
    return document


def plain_text_or_raise(response: GlusterResponse) -> str:
    """Return the text of a successful response to a command that ignores `--xml`. Raises like `xml_or_raise`."""
    raise_if_glusterd_down(response)
    text = response.result.stdout
    if text.lstrip().startswith("<?xml"):  # a newer version may support XML here
        return "".join(map(str, xml_or_raise(response).itertext()))
    _ensure_no_prompt(response)
    if response.result.status:
        raise rejection_error(response)
    if not text.strip():
        raise unexpected_output_error(response, _("there was no output"))
    if "<?xml" in text or "<cliOutput" in text:
        raise unexpected_output_error(response, _("the XML is preceded by other text"))
    return text


def raise_if_glusterd_down(response: GlusterResponse) -> None:
    """Raise ServiceDown if glusterd is not running or timed out, regardless of any other output."""
    result = response.result
    for text in (result.stdout, result.stderr):
        if DAEMON_DOWN.search(text):
            hint = _(
                "Start and enable it on the node: systemctl enable --now glusterd. "
                "If it runs but cannot be reached, use “nasclustergui gluster peer restart NODE”. "
                "Its log is /var/log/glusterfs/glusterd.log."
            )
            raise ServiceDown(
                _with_node_prefix(response, _("glusterd is not running")), hint=hint, details=error_details(response)
            )
        if TIMEOUT_PATTERN.search(text):
            raise _timeout_error(response)
    if result.status in (COMMAND_NOT_EXECUTABLE, COMMAND_NOT_FOUND) and (cause := CANNOT_START.search(result.stderr)):
        hint = _("Reinstall the GlusterFS packages on the node.")
        raise ServiceDown(_with_node_prefix(response, cause[0]), hint=hint, details=error_details(response))
    if result.status == COMMAND_NOT_FOUND or (result.status and NO_SUCH_PROGRAM.search(result.stderr)):
        text = _with_node_prefix(response, _("GlusterFS is not installed"))
        raise ServiceDown(
            text, hint=_("Install the glusterfs-server package on the node."), details=error_details(response)
        ).with_missing_packages("glusterfs-server", nodes=[response.node])


def failed_on_non_utf8(response: GlusterResponse) -> bool:
    """Return whether the CLI printed nothing because its response contained a name that is not UTF-8."""
    return bool(NOT_UTF8.search(response.result.stderr)) and not response.result.stdout.strip()


def rejection_error(response: GlusterResponse, reason: str = "", errno: int = 0, hint: str = "") -> NasError:
    """Return the error for a rejected command.

    `reason` is GlusterFS's message and defaults to its first output line.
    """
    from nasclustergui.subsystems.gluster.commands import refusals

    reason = reason or _first_line(response)
    refusal = refusals.explain(reason, errno, command=str(response.command))
    error_class = refusal.error_class
    error = error_class(
        response.node,
        str(response.command),
        response.result.status,
        _truncate(response.result.stderr),
        message=refusal.message or _("GlusterFS rejected the command without giving a reason"),
        hint=refusal.hint or hint,
        stdout=_truncate(response.result.stdout),
        affected_node=refusal.node,
    )
    return error.with_missing_packages(*refusals.LVM_PACKAGES) if refusals.LVM_MISSING in reason else error


def unexpected_output_error(response: GlusterResponse, reason: str) -> UnexpectedOutput:
    """Return the error for a response that cannot be parsed. `reason` is a clause, not a full sentence."""
    text = _with_node_prefix(
        response,
        _("cannot parse the output of “{command}”: {reason}").format(command=short_command(response), reason=reason),
    )
    hint = _(
        "The output was ignored and is shown in the details. A newer GlusterFS version may use a different format."
    )
    return UnexpectedOutput(text, hint=hint, details=error_details(response))


@contextmanager
def translate_parse_errors(response: GlusterResponse) -> Iterator[None]:
    """Convert a ValueError for a missing or invalid value into UnexpectedOutput."""
    try:
        yield
    except ValueError as error:
        raise unexpected_output_error(response, str(error)) from error


def short_command(response: GlusterResponse) -> str:
    """Return the command without its options, shortened for use in messages."""
    text = " ".join(("gluster", *response.command_arguments[:6])).encode("utf-8", "replace").decode()
    return text if len(text) <= 80 else text[:79] + "…"


def error_details(response: GlusterResponse) -> str:
    """Format the command, its output and its exit status as error details."""
    result = response.result
    parts = [f"{response.node}$ {response.command}", _truncate(result.stdout), _truncate(result.stderr)]
    parts.append(_("exit status {status}").format(status=result.status))
    return "\n".join(part.rstrip() for part in parts if part.strip())


def _parse_xml(response: GlusterResponse) -> Element:
    text = response.result.stdout.strip().removeprefix("\ufeff")
    if not text:
        raise _empty_output_error(response)
    if not text.startswith("<"):
        _ensure_no_prompt(response)
        if response.result.status:
            raise rejection_error(response)
        raise unexpected_output_error(response, _("it is not XML"))
    try:
        return parse_document(text)
    except ValueError as error:
        if response.result.status and isinstance(error, MalformedDocument):
            raise rejection_error(response, _("the output is truncated")) from error
        raise unexpected_output_error(response, str(error)) from error


def _ensure_accepted(response: GlusterResponse, document: Element) -> None:
    op_ret = document.findtext("opRet", "").strip()
    if not re.fullmatch(r"-?\d{1,9}", op_ret):
        raise unexpected_output_error(response, _("opRet is missing"))
    if int(op_ret):
        errno = (document.findtext("opErrno") or "").strip()
        reason = (document.findtext("opErrstr") or "").strip() or (document.findtext("output") or "").strip()
        raise rejection_error(response, reason, int(errno) if re.fullmatch(r"-?\d{1,9}", errno) else 0)
    if response.result.status:
        raise rejection_error(
            response, _("the command exited with status {status}").format(status=response.result.status)
        )
    for inner_ret in document.iter("opRet"):
        part = inner_ret.getparent()
        if part is not None and part is not document and (inner_ret.text or "").strip() not in ("", "0"):
            raise rejection_error(
                response, (part.findtext("opErrstr") or "").strip() or _("part of the command failed")
            )


def _ensure_no_prompt(response: GlusterResponse) -> None:
    if CONFIRMATION_PROMPT.search(response.result.stdout):
        raise rejection_error(
            response,
            _("GlusterFS asked for confirmation and received none, so nothing was changed"),
            hint=_("Read the prompt and, if you agree, run the command with --mode=script."),
        )


def _timeout_error(response: GlusterResponse) -> ServiceDown:
    if response.is_change:
        text = _with_node_prefix(response, _("glusterd timed out; the change may or may not have been applied"))
        hint = _("Refresh before trying again. A hung or unplugged node blocks GlusterFS.")
        return ServiceDown(text, hint=hint, details=error_details(response))
    hint = _("glusterd is hung, or is waiting for a node that is hung or unplugged. Check that node first.")
    return ServiceDown(
        _with_node_prefix(response, _("glusterd is not responding")), hint=hint, details=error_details(response)
    )


def _empty_output_error(response: GlusterResponse) -> NasError:
    if failed_on_non_utf8(response):
        return unexpected_output_error(
            response, _("it contains a path or file name that is not valid UTF-8, so GlusterFS printed nothing")
        )
    if response.result.status:
        return rejection_error(response)
    return unexpected_output_error(response, _("there was no output"))


def _first_line(response: GlusterResponse) -> str:
    """Return the most relevant line of output: from stderr without the usage text, or else from stdout."""
    for text in (response.result.stderr, response.result.stdout):
        head = re.split(r"^\s*Usage:", text, maxsplit=1, flags=re.MULTILINE)[0]
        lines = [line.strip() for line in head.splitlines() if line.strip() and not line.lstrip().startswith("<")]
        if lines:
            joined = lines[0] + (" " + lines[1] if lines[0].endswith(":") and len(lines) > 1 else "")
            return joined[:400]
        if "Usage:" in text:
            return _("GlusterFS does not support this command syntax")
    return ""


def _with_node_prefix(response: GlusterResponse, text: str) -> str:
    return f"{response.node}: {text}"


def _truncate(text: str) -> str:
    text = text.encode("utf-8", "backslashreplace").decode()
    return text if len(text) <= MAX_DETAILS_LENGTH else text[:MAX_DETAILS_LENGTH] + "\n…"
