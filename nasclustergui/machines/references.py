"""Find and replace a node's address or name in configuration files. Their contents never leave the node."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import address_pattern
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import command_succeeds, unit_is_active
from nasclustergui.core.resources import load_script
from nasclustergui.machines.addresses import TAGGED_INTERFACES_SCRIPT, permanent_addresses
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.units import UNIT_TIMEOUT, UnitVerb
from nasclustergui.remote.node import Node

_REWRITE = 'edit=$1 && shift; for file; do replace_file "$file" perl -pe "$edit" "$file" || exit; done'
_IS_REWRITTEN = 'edit=$1 && shift; for file; do perl -pe "$edit" "$file" | cmp - "$file" || exit; done'


@dataclass(frozen=True)
class NodeReferences:
    """Where one node refers to the addresses or names that change.

    Attributes:
        old_files: The files with an old value outside of comments.
        new_files: Those with a new value. An interrupted run may have changed them without restarting their service.
        addresses: Its permanent addresses, of which `leased_addresses` come from DHCP.
        held_addresses: All of its addresses, including floating ones.
        units: The services that are running, starting or have failed.
    """

    node: str
    hostname: str = ""
    old_files: tuple[str, ...] = ()
    new_files: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    leased_addresses: tuple[str, ...] = ()
    held_addresses: tuple[str, ...] = ()
    units: tuple[str, ...] = ()
    has_python: bool = True

    def files(self, *patterns: str) -> list[str]:
        return matching({*self.old_files, *self.new_files}, patterns)


@dataclass(frozen=True)
class ServiceFiles:
    """A service's configuration files and the units that read them, both as shell patterns."""

    files: tuple[str, ...]
    units: tuple[str, ...] = ()
    verb: UnitVerb = UnitVerb.RESTART


def matching(names: Iterable[str], patterns: Collection[str]) -> list[str]:
    return sorted(name for name in names if any(fnmatchcase(name, pattern) for pattern in patterns))


def any_of(words: Iterable[str]) -> str:
    """Return a regular expression for these addresses or node names, which grep, Perl and Python all understand."""
    return "|".join(word.replace(".", r"\.") for word in words)


def address_substitution(replacements: Mapping[str, str]) -> str:
    """Return the Perl code that does what `replace_addresses` does."""
    return "; ".join(f"s/{address_pattern(old)}/{new}/g" for old, new in replacements.items())


def read_references(node: Node, replacements: Mapping[str, str], job: Job) -> NodeReferences:
    script = load_script("addresses", "survey.sh").with_prelude(TAGGED_INTERFACES_SCRIPT)
    command = shell(script, any_of(replacements), any_of(replacements.values()), timeout=120.0)
    tags = require_tagged_lines(node.name, node.run(command, job))
    interfaces = tags.get("interface", [])
    return NodeReferences(
        node=node.name,
        hostname=tags["hostname"][0],
        old_files=tuple(tags.get("old", ())),
        new_files=tuple(tags.get("new", ())),
        addresses=permanent_addresses(interfaces),
        leased_addresses=permanent_addresses([line for line in interfaces if " dynamic " in line]),
        held_addresses=tuple(tags.get("held", ())),
        units=tuple(tags.get("unit", ())),
        has_python="python" in tags,
    )


def rewrite_step(node: str, files: Sequence[str], substitution: str) -> Step:
    """Return the step that applies a Perl substitution, which must be repeatable, to each line of the files."""
    title = _("Update {files}").format(files=", ".join(files))
    step = Step(title, node, shell(with_replace_file(_REWRITE), substitution, *files), driver="nodes")
    is_rewritten = shell(_IS_REWRITTEN, substitution, *files)
    return step.with_postconditions(command_succeeds(_("The files have the new contents"), is_rewritten))


def update_service_steps(references: NodeReferences, service: ServiceFiles, substitution: str) -> list[Step]:
    """Return the steps that rewrite those of the service's files that are affected, and make it read them."""
    files = references.files(*service.files)
    if not files:
        return []
    steps = [rewrite_step(references.node, files, substitution)]
    if units := matching(references.units, service.units):
        title = _("Reload {unit}") if service.verb is UnitVerb.RELOAD else _("Restart {unit}")
        command = shell(load_script("addresses", "apply.sh"), service.verb.value, *units, timeout=UNIT_TIMEOUT)
        step = Step(title.format(unit=", ".join(units)), references.node, command, driver="nodes", risk=Risk.CAUTION)
        steps.append(step.with_postconditions(*map(unit_is_active, units)))
    return steps
