"""All commands use the same verbs, and each has one name."""

import argparse
from collections.abc import Iterator

import pytest

from nasclustergui.cli.arguments import build_parser
from nasclustergui.console.commands import listed_commands
from nasclustergui.console.parser import CommandParser

TOP = build_parser()
SYNONYMS = {
    "ls",
    "tree",
    "info",
    "get",
    "inspect",
    "add",
    "new",
    "edit",
    "update",
    "change",
    "put",
    "remove",
    "rm",
    "del",
    "destroy",
}
# Commands with one of those verbs, which means something else there.
OTHER_MEANINGS = {
    "A machine or disk joins or leaves, and exists before and afterwards": (
        "node add",
        "node remove",
        "etcd member add",
        "etcd member remove",
        "ceph osd add",
        "ceph osd remove",
    ),
    "Undoes `setup` or `install`": (
        "probe remove",
        "ceph s3 gateway remove",
        "monitoring remove",
        "monitoring grafana remove",
        "scaling engine remove",
        "node heartbeat remove",
        "cluster ups remove",
    ),
    "Reads or writes a raw value, as the service's own command does": (
        "etcd get",
        "etcd put",
        "consul kv get",
        "consul kv put",
        "gluster volume get",
    ),
    "Verifies a local file": ("consul snapshot inspect",),
    "`set` is released with another meaning: it changes the unnamed receivers": ("monitoring receiver change",),
}
# Commands that are named after what they list.
PLURALS = {
    "The singular is a released command with arguments": ("etcd locks", "gluster snapshot schedules"),
    "It is named as for GlusterFS": ("share snapshot schedules",),
    "A report, not a list of objects that can be managed": (
        "alerts",
        "node versions",
        "restore points",
        "restore versions",
        "share changes",
        "gluster volume clients",
        "gluster volume options",
        "gluster volume benchmark-results",
        "gluster snapshot limits",
        "ceph filesystems",
    ),
}
# Groups that create or delete objects, but lack `list` or `show`.
INCOMPLETE_GROUPS = {
    "`get` shows a key": ("etcd", "consul kv"),
    "Each kind of object has its own `list`": ("k3s",),
    "`list` shows all that is known": (
        "consul session",
        "ceph image",
        "ceph fs dir",
        "ceph fs mds",
        "ceph fs snapshot",
        "ceph s3 key",
        "ceph s3 rule",
        "failover-volume",
        "share snapshot",
    ),
    "There is only one": ("monitoring heartbeat",),
    "Listed by `ceph image list`": ("ceph trash", "ceph snapshot"),
}


def listed(parser: CommandParser, path: str = "") -> Iterator[tuple[str, CommandParser]]:
    """Yield the commands and groups that the help lists."""
    for name, subparser in (listed_commands(parser.commands) if parser.commands else {}).items():
        yield f"{path}{name}", subparser
        yield from listed(subparser, f"{path}{name} ")


LISTED = dict(listed(TOP))
COMMANDS = {name: parser for name, parser in LISTED.items() if parser.commands is None}


def excepted(reasons: dict[str, tuple[str, ...]]) -> set[str]:
    return {name for names in reasons.values() for name in names}


def test_no_command_uses_a_synonym_of_the_common_verbs() -> None:
    assert {name for name in COMMANDS if name.split()[-1] in SYNONYMS} == excepted(OTHER_MEANINGS)


def test_objects_are_listed_by_list() -> None:
    def is_named_after_its_result(name: str) -> bool:
        parser = COMMANDS[name]
        is_plural = name.endswith("s") and not name.endswith(("status", "ss"))
        only_reads = "--dry-run" not in parser._option_string_actions
        return (
            is_plural and only_reads and not name.endswith(("logs", "dashboards")) and not name.startswith("profile ")
        )

    assert set(filter(is_named_after_its_result, COMMANDS)) == excepted(PLURALS)


def test_what_can_be_created_or_deleted_can_be_listed_and_shown() -> None:
    groups = {name.rpartition(" ")[0] for name in COMMANDS if name.endswith((" create", " delete"))}
    incomplete = {group for group in groups if not {f"{group} list", f"{group} show"} <= COMMANDS.keys()}
    assert incomplete == excepted(INCOMPLETE_GROUPS)


def test_list_and_show_change_nothing() -> None:
    readers = {name: parser for name, parser in COMMANDS.items() if name.endswith((" list", " show"))}
    assert [name for name, parser in readers.items() if "--dry-run" in parser._option_string_actions] == []


def test_only_the_applications_own_commands_and_options_are_hidden() -> None:
    parsers = {"": TOP, **LISTED}
    commands = {
        f"{path} {name}".strip()
        for path, parser in parsers.items()
        for name in (parser.commands.choices if parser.commands else ())
    }
    assert commands - LISTED.keys() == {"cluster node-list-step", "cluster replacement-step"}
    options = {
        option
        for parser in parsers.values()
        for option, action in parser._option_string_actions.items()
        if action.help == argparse.SUPPRESS
    }
    assert options == {"--page", "--health-probe"}


def test_no_command_has_a_second_name() -> None:
    assert [name for name, parser in LISTED.items() if parser.prog != f"nasclustergui {name}"] == []


def test_every_top_level_command_is_in_one_section_of_the_help() -> None:
    in_sections = [name for names in TOP.command_sections.values() for name in names]
    assert sorted(in_sections) == sorted(listed_commands(TOP.commands))
    text = TOP.format_help()
    assert text.index("nodes and cluster:\n  node ") < text.index("\noptions:")


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("stauts", "Did you mean “status”?"),
        ("share rm x", "Did you mean “delete”?"),
        ("node delete x", "Did you mean “remove”?"),
        ("volumes list", "Did you mean “gluster volume”, “docker volume”?"),
        ("gluster vol info", "Did you mean “volume”?"),
        ("gluster v status", "Did you mean “volume”?"),
        ("vol info", "Did you mean “gluster volume”, “docker volume”"),
        ("k3s pods", "Did you mean “pod”?"),
        ("scaling install", "Did you mean “engine install”?"),
        ("etcd put a b --dry", "Did you mean “--dry-run”?"),
        ("etcd put a b --dryrun", "Did you mean “--dry-run”?"),
        ("etcd put a -5MB", "must come after “--”"),
        ("xyzzy", "invalid choice: 'xyzzy' (choose from"),
        ("share session", "a command is required (choose from list, close)"),
    ],
)
def test_usage_error_says_what_was_probably_meant(line: str, message: str, capsys) -> None:
    with pytest.raises(SystemExit, match="2"):
        build_parser(argv=line.split()).parse_args(line.split())
    assert message in capsys.readouterr().err
