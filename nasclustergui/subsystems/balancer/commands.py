"""What is asked and told of HAProxy on a node, and why it refuses a change. Nothing is installed there."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import partial
from hashlib import sha256
from shlex import quote

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed
from nasclustergui.core.i18n import _
from nasclustergui.core.resources import resource_text
from nasclustergui.nodes.features import shell

CHANGE = 60.0  # seconds; a reload waits for HAProxy
_ALERT = r"\[ALERT\][^:]*: (?:config ?: )?(?:parsing |Binding )?(?:\[[^\]]*?:(\d+)\] ?:? ?)?(?:for proxy \S+: )?(.+)"
_TELL = """\
my $said = talk(join ";", @ARGV) || "HAProxy does not answer\\n";
$said =~ /\\S/ or exit 0;
print STDERR $said;
exit 1;
"""


def _change(*words: str, stdin: bytes = b"") -> Command:
    script = f"talk={quote(resource_text('balancer', 'talk.pl'))}\n{resource_text('balancer', 'script.sh')}"
    return shell(script, *words, timeout=CHANGE, stdin=stdin)


def stage(raw: bytes, was: str) -> Command:
    """Write it beside the file and let HAProxy check it; refused unless the file still has the sha256 `was`."""
    return _change("stage", was, sha256(raw).hexdigest(), stdin=raw)


def apply(title: str, trial: int) -> Command:
    """Run what was staged. It goes back by itself after `trial` seconds, or when servers are lost, unless it is kept.

    Servers keep what was set at run time.
    """
    return _change("apply", " ".join(title.split()), str(trial))


keep = partial(_change, "keep")  # ends the trial: the new file stays
revert = partial(_change, "revert")  # ends the trial: the old file comes back
undo = partial(_change, "undo")  # likewise, unless it came back already
versions = partial(_change, "versions")  # what was replaced, see `parse_versions`
version = partial(_change, "version")  # the text of the one that is named


def tell(*lines: str) -> Command:
    """Lines for HAProxy's socket, as "set server web/node3 state drain". What it answers to these is an error."""
    return Command(("perl", "-e", resource_text("balancer", "talk.pl") + _TELL, *lines), timeout=10.0)


def read(known: str = "") -> Command:
    """Everything in one go. `known`: the stamp of the last reading: what is the same since then isn't sent again."""
    script = resource_text("balancer", "talk.pl") + resource_text("balancer", "read.pl")
    return Command(("perl", "-e", script, known), timeout=6.0, recorded=False, only_reads=True)


@dataclass(frozen=True)
class Version:
    """A configuration that was replaced. `id`: the same on all hosts. `title`: what replaced it. `at`: when."""

    id: str
    at: float
    title: str


def parse_versions(result: Result) -> tuple[Version, ...]:
    """Newest last."""
    lines = (line.split(" ", 2) for line in result.stdout.splitlines())
    return tuple(Version(name, float(at), title) for at, name, title in lines)


# ---- refusals


def socket_hint() -> str:
    """What HAProxy needs to be asked."""
    return _("Write below “global”: stats socket /run/haproxy/admin.sock mode 660 level admin")


def refusal(node: str, command: Command, result: Result) -> CommandFailed:
    """Why a change was refused, in a sentence. The old configuration is in place then."""
    said = {
        3: (_("haproxy.cfg was changed by somebody else meanwhile."), _("Look at it, then plan the change again.")),
        4: (_("The new configuration could not be written."), _("Look whether the disk is full.")),
        5: (_("HAProxy refuses the new configuration: {why}"), _("The old one still runs.")),
        6: (_("HAProxy did not start with the new configuration: {why}"), _("The old one runs again.")),
        7: (_("No configuration is on trial."), _("It was kept or taken back already.")),
        8: (_("Another configuration is on trial."), _("Keep it or revert it first.")),
        9: (_("Another change of HAProxy goes on."), _("Try again when it has ended.")),
        10: (_("The new configuration was not checked on this node yet."), _("Plan the change again.")),
        11: (_("HAProxy could not be asked any more: the new configuration has no “stats socket”."), socket_hint()),
        12: (_("Somebody else changed haproxy.cfg while it was on trial."), _("Keep it, or restore an earlier one.")),
    }
    message, hint = said.get(result.status, ("", ""))
    if "Address already in use" in result.stderr:
        hint += " " + _("Another program of this node listens there: choose another port, or see who: ss -ltnp")
    message = message.format(why=alert(result.stderr))
    return CommandFailed(node, str(command), result.status, result.stderr, message=message, hint=hint)


def alert(said: str) -> str:
    """The first thing that HAProxy complains of, with its line."""
    for line in said.splitlines():
        if found := re.search(_ALERT, line):
            text = found[2].strip()
            return _("line {n}: {text}").format(n=found[1], text=text) if found[1] else text
    return said.strip().splitlines()[-1] if said.strip() else _("it gives no reason")
