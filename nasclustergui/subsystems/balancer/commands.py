"""Commands that read and change HAProxy on a node, and the errors for rejected changes.

Nothing is installed on the node.
"""

import re
from dataclasses import dataclass
from functools import partial
from hashlib import sha256
from shlex import quote

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import Script, load_compact_script, load_script, resource_text
from nasclustergui.core.stored import stored_as
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command

CHANGE_TIMEOUT = 60.0  # seconds; a reload has to wait for HAProxy
_ALERT_PATTERN = (
    r"\[ALERT\][^:]*: (?:config ?: )?(?:parsing |Binding )?(?:\[([^\]]*?):(\d+)\] ?:? ?)?(?:for proxy \S+: )?(.+)"
)
_SEND_SCRIPT = """\
my $reply = send_commands @ARGV;
$reply =~ /\\S/ or exit 0;
print STDERR $reply;
exit 1;
"""


CHECKSUM_DIGITS = 12
_STATE_DIR = "/var/lib/nascluster/haproxy"  # must match haproxy_config.sh
SAVED_STATES_FILE = "/var/lib/nascluster/haproxy-server-states"
# Exit statuses of the scripts in resources/balancer; `rejection_error` explains all of them.
EXIT_CHANGED_SINCE_PLANNING = 3
EXIT_WRITE_FAILED = 4
EXIT_INVALID_CONFIG = 5
EXIT_RELOAD_FAILED = 6
EXIT_NOTHING_PENDING = 7
EXIT_ALREADY_PENDING = 8
EXIT_LOCKED = 9
EXIT_NOT_STAGED = 10
EXIT_NO_STATS_SOCKET = 11
EXIT_CHANGED_WHILE_PENDING = 12
EXIT_OTHER_FILES = 13
EXIT_BIND_FAILED = 14
EXIT_START_FAILED = 15
_PROBE_SCRIPT = load_script("balancer", "probe_servers.pl")


def perl_source(*names: str) -> str:
    """Concatenate scripts from resources/balancer."""
    return load_compact_script("balancer", *names)


def checksum(raw: bytes) -> str:
    """Return the first digits of the SHA-256 hash."""
    return sha256(raw).hexdigest()[:CHECKSUM_DIGITS]


def _socket_script(*names: str) -> str:
    """Return the named Perl scripts, preceded by the helpers that talk to HAProxy's stats socket."""
    return perl_source("service.pl", "haproxy.pl", *names)


def _run_change_script(*args: str, stdin: bytes = b"") -> Command:
    sources = {
        "perl_library": _socket_script(),
        "perl_files": perl_source("haproxy_files.pl"),
        "perl_restore_states": perl_source("restore_server_states.pl"),
    }
    assignments = "".join(f"{name}={quote(source)}\n" for name, source in sources.items())
    return shell(
        assignments + resource_text("balancer", "haproxy_config.sh"), *args, timeout=CHANGE_TIMEOUT, stdin=stdin
    )


def stage_config(raw: bytes, old_checksum: str) -> Command:
    """Write a new configuration beside the current files and have HAProxy check it.

    The command fails if the current files no longer have the SHA-256 hash `old_checksum`.
    """
    return _run_change_script("stage", old_checksum[:CHECKSUM_DIGITS], checksum(raw), stdin=raw)


def validate(raw: bytes) -> Command:
    """Check a configuration like `stage_config`, but leave no files behind."""
    return _run_change_script("validate", checksum(raw), stdin=raw)


def check_boot_config() -> Command:
    """Check the configuration for the next start.

    The exit status is `EXIT_INVALID_CONFIG` if HAProxy would not start, and `EXIT_OTHER_FILES` if it would load
    different files.
    """
    return Command(
        ("perl", "-e", _socket_script("haproxy_files.pl"), "boot"), include_in_recording=False, read_only=True
    )


def probe_servers(*addresses: str) -> Command:
    """Print the server addresses that accept a connection."""
    argv = ("perl", "-e", _socket_script() + _PROBE_SCRIPT, "--", *addresses)
    return Command(argv, timeout=10.0 + 2 * len(addresses), include_in_recording=False, read_only=True)


def start() -> Command:
    """Start HAProxy. If that fails, print the alerts that it logged."""
    script = (
        "systemctl reset-failed haproxy 2>/dev/null; systemctl start haproxy && exit; "
        f"journalctl -u haproxy -o cat --since=-30s | grep ALERT >&2; exit {EXIT_START_FAILED}"
    )
    return shell(script, timeout=CHANGE_TIMEOUT)


def stop() -> Command:
    return unit_command(UnitVerb.STOP, "haproxy", timeout=CHANGE_TIMEOUT)


def apply_staged_config(title: str, confirm_seconds: int) -> Command:
    """Activate the staged configuration.

    Unless it is confirmed, it is rolled back after `confirm_seconds`, or when servers go down. Servers keep their
    runtime settings.
    """
    return _run_change_script("apply", " ".join(title.split()), str(confirm_seconds))


confirm_config = partial(_run_change_script, "keep")  # confirms the pending configuration
revert_config = partial(_run_change_script, "revert")  # rolls back the pending configuration
# Like `revert_config`, but succeeds if it was already rolled back.
revert_config_if_pending = partial(_run_change_script, "undo")


def list_versions() -> Command:
    """List the previous configurations; see `parse_versions`."""
    return Command(("tail", "-n", "50", f"{_STATE_DIR}/log"))


def read_version(name: str) -> Command:
    """Print a previous configuration."""
    return Command(("cat", f"{_STATE_DIR}/versions/{name}"))


def legacy_recording_key(*args: str) -> Command:
    """Return the key under which older recordings store the output of `list_versions` and `read_version`.

    The key contains a digest of the script that was used at the time.
    """
    return Command(("sh", "-c", "<062fbeef9c839e74>", "sh", *args))


def send_to_socket(*lines: str) -> Command:
    """Send commands such as "set server web/node3 state drain" to HAProxy's stats socket. Any reply is an error."""
    return Command(("perl", "-e", _socket_script() + _SEND_SCRIPT, *lines), timeout=10.0)


def wait_for_sessions(seconds: int, *servers: str) -> Command:
    """Wait at most this long until the servers, given as "BACKEND/SERVER=ADDRESS", have no sessions."""
    argv = ("perl", "-e", _socket_script("wait_for_sessions.pl"), str(seconds), *servers)
    return Command(argv, timeout=seconds + 30.0, read_only=True)


def save_server_states() -> Command:
    return Command(("perl", "-e", _socket_script("save_server_states.pl"), SAVED_STATES_FILE), timeout=10.0)


def read_saved_server_states() -> Command:
    """Print nothing if none are saved."""
    return shell('[ ! -e "$1" ] || cat -- "$1"', SAVED_STATES_FILE)


def restore_server_states() -> Command:
    """Apply what `save_server_states` has saved, and delete the file."""
    script = 'perl -e "$1" <"$2" && rm -- "$2"'
    return shell(script, _socket_script("restore_server_states.pl"), SAVED_STATES_FILE, timeout=CHANGE_TIMEOUT)


def read(previous_stamp: str = "", *, baseline: str = "", refresh_vrrp: bool = False) -> Command:
    """Read the whole state of a node in one call.

    `previous_stamp` is the version marker from the previous output; parts that have not changed since are omitted.
    With the previous `baseline`, a node on which nothing has changed sends only its statistics and addresses.
    `refresh_vrrp` makes keepalived report its state now; otherwise it does so once a minute.
    """
    script = Script(perl_source("quick_poll.pl") + _socket_script("keepalived.pl", "read.pl"), name="balancer/poll")
    argv = ("perl", "-e", script, previous_stamp, *(["fresh"] if refresh_vrrp else ["", baseline]))
    return Command(argv, timeout=10.0 if refresh_vrrp else 6.0, include_in_recording=False, read_only=True)


def list_addresses() -> Command:
    return Command(("ip", "-j", "addr"), timeout=3.0, needs_root=False, include_in_recording=False, read_only=True)


@stored_as(replaced_at="at")
@dataclass(frozen=True)
class ConfigVersion:
    """A previous configuration.

    Attributes:
        id: The same on all HAProxy nodes.
        replaced_at: When it was replaced.
        title: The change that replaced it.
    """

    id: str
    replaced_at: float
    title: str


def parse_versions(result: Result) -> tuple[ConfigVersion, ...]:
    """Parse the list of previous configurations, newest last."""
    lines = (line.split(" ", 2) for line in result.stdout.splitlines())
    return tuple(ConfigVersion(name, float(at), title) for at, name, title in lines)


# ---- Rejected changes


def socket_hint() -> str:
    """Return the hint on how to configure the stats socket."""
    return _("Add this to the “global” section: stats socket /run/haproxy/admin.sock mode 660 level admin")


def rejection_error(node: str, command: Command, result: Result) -> CommandFailed:
    """Build the error for a rejected change. The old configuration is still in place in that case."""
    messages = {
        EXIT_CHANGED_SINCE_PLANNING: (
            _("Someone else has changed haproxy.cfg in the meantime."),
            _("Review the file, then plan the change again."),
        ),
        EXIT_WRITE_FAILED: (_("The new configuration could not be written."), _("Check whether the disk is full.")),
        EXIT_INVALID_CONFIG: (
            _("HAProxy rejected the new configuration: {reason}"),
            _("The old configuration is still active."),
        ),
        EXIT_RELOAD_FAILED: (
            _("HAProxy did not start with the new configuration: {reason}"),
            _("The old configuration has been restored."),
        ),
        EXIT_NOTHING_PENDING: (
            _("No configuration is pending confirmation."),
            _("The configuration has already been confirmed or rolled back."),
        ),
        EXIT_ALREADY_PENDING: (
            _("Another configuration is pending confirmation."),
            _("Confirm it or roll it back first."),
        ),
        EXIT_LOCKED: (_("Another change to HAProxy is in progress."), _("Try again when it has finished.")),
        EXIT_NOT_STAGED: (
            _("The new configuration has not been checked on this node yet."),
            _("Plan the change again."),
        ),
        EXIT_NO_STATS_SOCKET: (
            _("The new configuration has no “stats socket”, so HAProxy could no longer be queried."),
            socket_hint(),
        ),
        EXIT_CHANGED_WHILE_PENDING: (
            _("Someone else changed haproxy.cfg while it was pending confirmation."),
            _("Confirm the current configuration, or restore an earlier version."),
        ),
        # The files that HAProxy loads ({reason}) are not those that the new configuration names in its ".file" lines.
        EXIT_OTHER_FILES: (
            _("HAProxy loads different files on this node: {reason}"),
            _("The “.file” lines must name every file except the first."),
        ),
        EXIT_BIND_FAILED: (
            _("HAProxy would not be able to bind its addresses with the new configuration: {reason}"),
            _("The old configuration is still active."),
        ),
        EXIT_START_FAILED: (
            _("HAProxy did not start: {reason}"),
            _("Its log may show the reason: journalctl -u haproxy"),
        ),
    }
    message, hint = messages.get(result.status, ("", ""))
    if "Address already in use" in result.stderr:
        hint += " " + _(
            "Another process on this node is listening on that port. "
            "Choose another port, or identify the process with: ss -ltnp"
        )
    if "cannot bind" in result.stderr and "Cannot assign requested address" in result.stderr:
        cause = _(
            "HAProxy binds an address that this node does not have. If it is a virtual IP, run "
            "“sysctl -w net.ipv4.ip_nonlocal_bind=1” on the node (net.ipv6 for IPv6), add the setting to a file "
            "in /etc/sysctl.d, and try again."
        )
        hint = f"{cause} {hint}".strip()
    message = message.format(reason=first_alert(result.stderr))
    return CommandFailed(node, str(command), result.status, result.stderr, message=message, hint=hint)


def first_alert(output: str) -> str:
    """Return HAProxy's first alert, with its line number."""
    for line in output.splitlines():
        if match := re.search(_ALERT_PATTERN, line):
            path = match[1]
            number = match[2]
            text = match[3].strip()
            if not number:
                return text
            text = _("line {n}: {text}").format(n=number, text=text)
            return text if path.endswith("/haproxy.cfg") else f"{text} ({path})"
    return output.strip().splitlines()[-1] if output.strip() else _("no reason given")
