"""`show NAME` prints the object that `list` has under that name."""

import json
from argparse import Namespace
from pathlib import Path

import pytest

from nasclustergui.__main__ import main
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.objects import select_objects
from nasclustergui.core.errors import NotFound, ServiceDown
from tests.recorded.released import offline

MAX_SEEDS = 100
# The JSON key that names an object, by group. Generated clusters have the objects that the demo lacks.
GENERATED_GROUPS = {"etcd role": "role", "etcd user": "user", "monitoring receiver": "name", "monitoring silence": "id"}
DEMO_GROUPS = {
    "balancer vip": "name",
    "docker container": "name",
    "docker node": "name",
    "gluster peer": "node",
    "monitoring rule": "name",
    "scaling": "service",
    "share nfs": "name",
    "share user": "name",
}
# The key of the array, where `list` prints an object
ARRAY_KEYS = {"monitoring receiver": "named", "share nfs": "exports"}

# What would take too long to read for each item of a list
DETAIL_KEYS = {"share user": ("shares", "home_folders", "owned_files", "sessions", "open_files")}


def listed_items(group: str, output: str) -> list[dict]:
    data = json.loads(output)
    return data[ARRAY_KEYS[group]] if group in ARRAY_KEYS else data


@pytest.mark.parametrize(("group", "key"), DEMO_GROUPS.items())
def test_show_prints_an_item_of_the_demo(group: str, key: str, capsys) -> None:
    assert main(["--demo", *group.split(), "list", "--json"]) == Exit.OK
    item = listed_items(group, capsys.readouterr().out)[-1]
    assert main(["--demo", *group.split(), "show", str(item[key]), "--json"]) == Exit.OK
    shown = json.loads(capsys.readouterr().out)
    assert shown == item | {name: shown[name] for name in DETAIL_KEYS.get(group, ())}


@pytest.mark.extended
def test_show_prints_an_item_of_a_generated_cluster(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    program = offline(monkeypatch, tmp_path)
    # Generated silences have always expired.
    monkeypatch.setattr(
        "nasclustergui.subsystems.monitoring.cli.run.current_silences", lambda state, _now: state.silences
    )

    def first_item(group: str) -> tuple[int, dict]:
        for seed in range(MAX_SEEDS):
            status, output = program.run([*group.split(), "list", "--json"], seed)
            if status == Exit.OK and (items := listed_items(group, output)) and items[0][GENERATED_GROUPS[group]]:
                return seed, items[0]
        pytest.fail(f"{group}: no generated cluster has an item")

    for group, key in GENERATED_GROUPS.items():
        seed, item = first_item(group)
        command = [*group.split(), "show", item[key]]
        assert json.loads(program.run([*command, "--json"], seed)[1]) == item, group
        assert program.run(command, seed)[0] == Exit.OK, group


def test_object_is_missing_only_if_everything_was_read() -> None:
    options = Namespace(shown_name="web")
    with pytest.raises(NotFound) as missing:
        select_objects(options, ["mail"], str)
    assert missing.value.hint == "Available: mail."
    with pytest.raises(ServiceDown):
        select_objects(options, ["mail"], str, is_complete=False)
