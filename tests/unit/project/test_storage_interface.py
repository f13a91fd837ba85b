"""Features ask `ShareVolume` or `ShareStorage` what they need to know, and rarely test the kind of a volume."""

import re

from tests.support.source import PACKAGE

MAX_KIND_TESTS = 25
# The kinds' own code, and the move between them
EXEMPT = (
    "core/share_volume.py",
    *(f"subsystems/{name}/" for name in ("gluster", "ceph")),
    *(f"subsystems/share/{name}/" for name in ("storage", "failover", "holders", "subvolumes", "move")),
)
KIND_TEST = re.compile(
    r"""
    is_on_failover_volume | \bis_failover\b | \.gluster_volume\b | MountOrigin\.FAILOVER
    | \.kind\ [=!]=\ "(failover|gluster)" | failover_volumes\.get\( | [=!]=\ failover_mount_point
    | (isinstance\(.*|\()(Failover|Gluster)ShareVolume(\)|\ if\ )
    """,
    re.VERBOSE,
)
MEMBERSHIP = re.compile(r"\bin [\w.(*, ]*failover_volumes\b(?!\.)")
LOOP = re.compile(r"\bfor [\w, ]+ in ")


def is_kind_test(line: str) -> bool:
    return bool(KIND_TEST.search(line) or MEMBERSHIP.search(LOOP.sub("", line)))


def test_few_lines_test_the_kind_of_a_volume() -> None:
    paths = {path.relative_to(PACKAGE).as_posix(): path for path in PACKAGE.rglob("*.py")}
    found = [
        f"{name}: {line.strip()}"
        for name, path in paths.items()
        if not name.startswith(EXEMPT)
        for line in path.read_text("utf-8").splitlines()
        if is_kind_test(line)
    ]
    assert len(found) <= MAX_KIND_TESTS, "\n".join(found)


def test_the_guard_tells_a_test_from_a_loop() -> None:
    assert is_kind_test("if name not in state.failover_volumes:")
    assert is_kind_test("if isinstance(volume, GlusterShareVolume):")
    assert not is_kind_test("for name in state.failover_volumes:")
