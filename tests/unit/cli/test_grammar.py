"""All commands use the same verbs, and the names of earlier releases still lead to the same commands."""

from collections.abc import Iterator

import pytest

from nasclustergui.cli.arguments import build_parser
from nasclustergui.console.commands import listed_commands
from nasclustergui.console.parser import CommandParser
from tests.recorded.released import released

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
RENAMED = {
    "audit show": "audit list",
    "backup disks": "backup disk list",
    "backup edit": "backup set",
    "balancer certificates": "balancer certificate list",
    "balancer change": "balancer set",
    "balancer frontends": "balancer frontend list",
    "balancer queues": "balancer queue list",
    "balancer versions": "balancer version list",
    "ceph daemons": "ceph daemon list",
    "ceph osd tree": "ceph osd list",
    "consul checks": "consul check list",
    "consul datacenters": "consul datacenter list",
    "consul destroy-session": "consul session delete",
    "consul members": "consul member list",
    "consul servers": "consul server list",
    "consul services": "consul service list",
    "consul sessions": "consul session list",
    "docker config remove": "docker config delete",
    "docker container remove": "docker container delete",
    "docker network remove": "docker network delete",
    "docker secret remove": "docker secret delete",
    "docker service remove": "docker service delete",
    "docker service update": "docker service set",
    "docker stack remove": "docker stack delete",
    "docker volume remove": "docker volume delete",
    "etcd certs": "etcd certificate list",
    "etcd del": "etcd delete",
    "etcd del-prefix": "etcd delete-prefix",
    "etcd heartbeats": "etcd heartbeat list",
    "etcd members": "etcd member list",
    "etcd role add": "etcd role create",
    "etcd services": "etcd service list",
    "etcd user add": "etcd user create",
    "gluster peer status": "gluster peer list",
    "gluster pool list": "gluster peer list",
    "gluster snapshot info": "gluster snapshot limits",
    "gluster snapshot status": "gluster snapshot show",
    "gluster volume info": "gluster volume show",
    "k3s certificates": "k3s certificate list",
    "k3s claims": "k3s claim list",
    "k3s configs": "k3s config list",
    "k3s events": "k3s event list",
    "k3s nodes": "k3s node list",
    "k3s pods": "k3s pod list",
    "k3s renew-certificates": "k3s certificate renew",
    "k3s services": "k3s service list",
    "k3s workloads": "k3s workload list",
    "monitoring alerts": "monitoring alert list",
    "monitoring nodes": "monitoring node list",
    "monitoring receiver add": "monitoring receiver create",
    "monitoring receiver remove": "monitoring receiver delete",
    "monitoring receivers": "monitoring receiver list",
    "monitoring rule add": "monitoring rule create",
    "monitoring rule change": "monitoring rule set",
    "monitoring rule remove": "monitoring rule delete",
    "monitoring rules": "monitoring rule list",
    "monitoring silence add": "monitoring silence create",
    "monitoring silences": "monitoring silence list",
    "monitoring targets": "monitoring target list",
    "scaling decisions": "scaling decision list",
    "scaling engines": "scaling engine list",
    "scaling install": "scaling engine install",
    "scaling remove": "scaling engine remove",
    "share close-file": "share file close",
    "share close-session": "share session close",
    "share edit": "share set",
    "share enable-node": "share node enable",
    "share files": "share file list",
    "share group add": "share group create",
    "share group edit": "share group set",
    "share nfs edit": "share nfs set",
    "share nodes": "share node list",
    "share sessions": "share session list",
    "share user add": "share user create",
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


def find_parser(command: str) -> CommandParser:
    parser = TOP
    for word in command.split():
        parser = parser.commands.choices[word]
    return parser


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


@pytest.mark.parametrize(("earlier", "current"), RENAMED.items())
def test_earlier_name_has_the_same_handler_and_arguments(earlier: str, current: str) -> None:
    assert earlier not in LISTED
    assert find_parser(earlier) is COMMANDS[current]


def test_every_released_command_leads_to_a_listed_one() -> None:
    unlisted = {name for name in released()["commands"] if name and find_parser(name) not in LISTED.values()}
    assert unlisted == {
        "cluster node-list-step",
        "cluster replacement-step",
        "monitoring silence end",
        "monitoring tell",
    }
    for earlier, current in {
        "monitoring silence end": "monitoring silence delete",
        "monitoring tell": "monitoring receiver set",
    }.items():
        assert find_parser(earlier).get_default("handler") == COMMANDS[current].get_default("handler")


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
