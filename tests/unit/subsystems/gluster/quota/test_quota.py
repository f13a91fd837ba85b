"""Quotas: parsing the lists, the plans for changes, and their preconditions."""

from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, InvalidInput, LockBusy, NotRecorded, UnexpectedOutput, Unreachable
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.plan_json import from_json
from nasclustergui.subsystems.gluster.inspection.quotas import DirectoryUsage
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import QuotaEnforcement, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.quota import read
from nasclustergui.subsystems.gluster.quota.model import (
    DirectoryQuota,
    LimitStatus,
    QuotaDaemons,
    QuotaLimit,
    VolumeQuota,
)
from nasclustergui.subsystems.gluster.quota.plans import (
    QuotaTarget,
    normalize_path,
    plan_disable,
    plan_enable,
    plan_limit,
    plan_remove,
    plan_setting,
)
from nasclustergui.subsystems.gluster.quota.read import read_directories, read_quota
from nasclustergui.subsystems.gluster.volumes.plans.lifecycle import plan_start
from tests.recorded.fake_gluster import BUSY, FakeNodes, Reply, answer, make_response, ok, recorded, refused
from tests.recorded.plan_text import to_json
from tests.recorded.pools import state, volume
from tests.support.gluster_checks import precondition_difference

FOLDER = Path(__file__).parents[4] / "recorded" / "gluster_options"
COMMAND_PREFIX = "gluster --mode=script --timeout=60 --xml "
QUOTA_ENABLED = {"features.quota": "on", "features.inode-quota": "on"}
MB = 1 << 20


def recorded_text(name: str) -> str:
    return (FOLDER / name).read_text(encoding="utf-8", errors="surrogateescape")


def limit(hard: int = 10 * MB, used: int = 0, percent: int = 80) -> QuotaLimit:
    return QuotaLimit(
        hard=hard,
        soft_percent=percent,
        soft=hard * percent // 100,
        used=used,
        available=max(0, hard - used),
        soft_exceeded=False,
        hard_exceeded=used >= hard,
    )


def quota_volume(**options: str) -> Volume:
    given = {f"features.{name.replace('_', '-')}": value for name, value in options.items()}
    return replace(volume(), options=QUOTA_ENABLED | given)


def target(*limits: DirectoryQuota, of: Volume | None = None) -> QuotaTarget:
    chosen = of or quota_volume()
    return QuotaTarget(chosen, VolumeQuota(True, limits, read_at=1.0), state(chosen), "lab")


def command_line(plan: Plan) -> str:
    assert from_json(to_json(plan)) == plan
    (step,) = plan.steps
    assert step.precondition.startswith("same_volume volume_started ")
    return str(step.command).removeprefix(COMMAND_PREFIX)


def undo_line(plan: Plan) -> str:
    return str(plan.steps[0].undo_command).removeprefix(COMMAND_PREFIX)


# ---- Parsing


def test_limits_with_unusual_paths_are_parsed() -> None:
    found = read.parse_limits(make_response("gluster --xml volume quota rep list", recorded_text("quota-list.xml")))
    assert found is not None
    assert list(found) == ["/", "/a", "/a/b", "/home", "/new\nline", '/quo"te', "/sp  ace", "/umläut", "/we <ird> & x"]
    home = found["/home"]
    assert (home.hard, home.soft_percent, home.soft, home.rounded) == (7 * MB, 70, 5138022, False)
    assert found["/a"].used == 3000320


def test_object_limits_count_files_and_directories() -> None:
    found = read.parse_limits(answer("quota-list-objects"))
    assert found is not None
    (only,) = found.values()
    assert (only.hard, only.used, only.available, only.status) == (100, 401, 0, LimitStatus.FULL)


def test_no_limits_is_empty_and_disabled_quota_raises() -> None:
    assert read.parse_limits(answer("quota-list-empty")) == {}
    assert read.parse_limits(answer("quota-list-path-without-limit")) == {}
    none = refused("No inode quota configured on volume rep", 0).stdout
    assert read.parse_limits(make_response("gluster --xml volume quota rep list-objects", none)) == {}
    with pytest.raises(CommandFailed, match="quotas are disabled"):
        read.parse_limits(answer("quota-list-node4-off"))
    with pytest.raises(CommandFailed, match="not started"):
        read.parse_limits(answer("quota-list-stopped-volume"))


def test_missing_directory_raises_instead_of_having_no_limit() -> None:
    line = "/nosuch                                  No such file or directory\n"
    with pytest.raises(CommandFailed, match="directory /nosuch does not exist"):
        read.parse_limits(
            make_response("gluster --xml volume quota rep list /nosuch", ok("<volQuota/>").stdout, 0, line)
        )


def test_malformed_output_is_rejected() -> None:
    broken = "<limit><path>/a</path></limit>"
    strange = "<limit><path>a</path><hard_limit>1</hard_limit></limit>"
    for body in ("", f"<volQuota>{broken}</volQuota>", f"<volQuota>{strange}</volQuota>"):
        with pytest.raises(UnexpectedOutput):
            read.parse_limits(make_response("gluster --xml volume quota rep list", ok(body).stdout))


def test_plain_list_is_parsed_for_paths_that_are_not_utf8() -> None:
    silent = make_response(
        "gluster --xml volume quota rep list", "", 1, "parser error : Input is not proper UTF-8, indicate"
    )
    assert read.parse_limits(silent) is None
    found = read.parse_plain_limits(
        make_response("gluster volume quota rep list", recorded_text("quota-list-not-utf8.plain"))
    )
    assert list(found) == ["/", "/a", "/lat\udce4in", "/new\nline", "/sp  ace"]
    assert found["/a"].hard == 10 * MB
    assert found["/a"].rounded
    plain = read.parse_plain_limits(make_response("gluster volume quota dist list-objects", PLAIN_OBJECTS))
    assert (plain["/dir01"].hard, plain["/dir01"].used, plain["/dir01"].hard_exceeded) == (100, 401, True)
    assert (
        read.parse_plain_limits(
            make_response("gluster volume quota d list", "quota: No quota configured on volume d\n")
        )
        == {}
    )
    with pytest.raises(UnexpectedOutput):
        read.parse_plain_limits(make_response("gluster volume quota d list", "something else\n"))
    with pytest.raises(UnexpectedOutput):
        read.parse_plain_limits(
            make_response("gluster volume quota d list", recorded_text("quota-list-not-utf8.plain") + "half a li")
        )


PLAIN_OBJECTS = """                  Path                   Hard-limit   Soft-limit      Files       Dirs     Available  Soft-limit exceeded? Hard-limit exceeded?
-----------------------------------------------------------------------------------------------------------------------------------------------
/dir01                                         100       80%(80)        400         1           0             Yes                  Yes
"""  # noqa: E501  # as gluster prints it


def test_quota_processes_are_parsed() -> None:
    quotad = "/usr/sbin/glusterfs -s localhost --volfile-id gluster/quotad -p /var/run/gluster/quotad/quotad.pid\n"
    crawl = "/usr/sbin/glusterfs -s localhost --client-pid -100 -l /var/log/glusterfs/quota_crawl/b.log /tmp/mnt\n"
    assert read.parse_processes(Result(0, quotad + crawl)) == QuotaDaemons(True, True)
    assert read.parse_processes(Result(0, quotad)) == QuotaDaemons(True, False)
    assert read.parse_processes(Result(1, "")) == QuotaDaemons(False, False)


def test_brick_directories_are_parsed() -> None:
    assert read.parse_directories(Result(0, "b\0a x\0/\0")) == ("a x", "b")
    assert read.parse_directories(Result(0, "/\0")) == ()
    assert read.parse_directories(Result(0, "/\0", "find: No such file")) is None
    assert read.parse_directories(Result(0, "")) is None


# ---- Reading


class FakePool:
    """A fake pool that answers quota commands. `lists` holds the successive replies to `list`."""

    def __init__(self, *lists: Reply) -> None:
        self.lists = list(lists)

    def __call__(self, node: str, words: tuple[str, ...]) -> Reply:
        match words:
            case ["pool", "list"]:
                return recorded("pool-list-3nodes")
            case ["volume", "info", *_]:
                return recorded("volume-info-dist-with-quota")
            case ["volume", "quota", _, "list", *_]:
                return self.lists.pop(0) if len(self.lists) > 1 else self.lists[0]
            case ["volume", "quota", _, "list-objects", *_]:
                return recorded("quota-list-objects")
            case ["ps", *_] if node == "node2":
                return Unreachable("node2")
            case ["ps", *_]:
                return Result(0, "/usr/sbin/glusterfs --volfile-id gluster/quotad\n")
            case ["sh", *_]:
                return Result(0, "/\0", "find: gone") if node == "node1" else Result(0, "home\0/\0")
        return ok()


def pool_of(*lists: Reply) -> GlusterManager:
    return GlusterManager(FakeNodes(FakePool(*lists)), {}, "lab")


def test_reading_combines_sizes_objects_and_daemons() -> None:
    found = read_quota(pool_of(recorded("quota-list-one-path")).pool, quota_volume(alert_time="1d"), Job("read"))
    assert [(d.path, d.size_limit is not None, d.object_limit is not None) for d in found.limits] == [
        ("/dir00", True, False),
        ("/dir01", False, True),
    ]
    assert found.settings == {"alert-time": "1d"}
    assert found.daemons["node1"].quotad_running is True
    assert found.daemons["node2"].quotad_running is None
    assert found.for_path("/dir01").status is LimitStatus.FULL  # type: ignore[union-attr]


@pytest.mark.parametrize(
    ("socket_count", "is_running"), [(Result(0, "1\n"), True), (Result(1, "0\n"), False), (NotRecorded("node1"), True)]
)
def test_daemon_without_its_socket_counts_as_not_running(socket_count, is_running):
    pool = Mock(nodes=["node1"])
    pool.run_on_node.side_effect = [Result(0, "glusterfs --volfile-id gluster/quotad\n"), socket_count]
    assert read.read_daemons(pool, quota_volume(), Job("read"))["node1"].quotad_running is is_running


def test_starting_a_missing_daemon_is_checked():
    lacking = replace(quota_volume(), quota=QuotaEnforcement(nodes_without_daemon=("node1",)))
    (step,) = plan_start(lacking, state(lacking), "lab", force=True).steps
    *_others, daemons_run = step.postconditions
    assert "quota daemon is running" in daemons_run.description


def test_listing_falls_back_to_a_node_with_a_running_daemon() -> None:
    manager = pool_of(Result(1, ""), recorded("quota-list-one-path"))
    assert read_quota(manager.pool, quota_volume(), Job("read")).for_path("/dir00").size_limit is not None
    assert not manager.pool.client.faults_by_node


def test_error_explains_how_to_start_the_quota_daemons() -> None:
    with pytest.raises(CommandFailed, match="node1: gluster failed to list the limits") as raised:
        read_quota(pool_of(Result(1, "")).pool, quota_volume(), Job("read"))
    assert raised.value.hint.endswith(f"gluster volume start {quota_volume().name} force")


def test_listing_of_only_deleted_directories_is_empty(monkeypatch: pytest.MonkeyPatch) -> None:
    pool = pool_of(Result(1, "")).pool
    monkeypatch.setattr(read, "read_stored_usage", lambda *_arguments: [DirectoryUsage(object_limit=5)])
    assert not any(directory.size_limit for directory in read_quota(pool, quota_volume(), Job("read")).limits)
    monkeypatch.setattr(read, "read_stored_usage", lambda *_arguments: [DirectoryUsage(size_limit=5)])
    with pytest.raises(read.QuotaListFailed):
        read_quota(pool, quota_volume(), Job("read"))


def test_disabled_or_stopped_volume_is_not_queried() -> None:
    manager = pool_of(refused("never"))
    assert not read_quota(manager.pool, volume(), Job("read")).enabled
    assert read_quota(manager.pool, replace(quota_volume(), status=VolumeStatus.STOPPED), Job("read")).limits == ()


def test_held_lock_raises_instead_of_returning_no_limits(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("nasclustergui.subsystems.gluster.client.MAX_RETRY_DELAY", 0.0)
    with pytest.raises(LockBusy):
        read_quota(pool_of(BUSY).pool, quota_volume(), Job("read"))


def test_uncounted_limit_does_not_break_the_list() -> None:
    """Gluster prints such limits as text before or instead of its XML. Their values are read from the bricks."""
    uncounted_line = "/new dir" + "  N/A" * 6 + "\n"
    counted = recorded("quota-list-one-path").stdout
    for shown in (uncounted_line + counted, uncounted_line):
        found = read.parse_limits(make_response("gluster volume quota", shown))
        assert found is not None
        new = found["/new dir"]
        assert (new.hard, new.used, new.status) == (None, None, LimitStatus.UNKNOWN)
        assert ("/dir00" in found) == (shown != uncounted_line)
    stored = Result(0, "trusted.glusterfs.quota.limit-set=0x0000000040000000ffffffffffffffff\n")
    normal = FakePool(Result(0, uncounted_line))
    nodes = FakeNodes(lambda node, words: stored if "limit-set" in words else normal(node, words))
    directory = read_quota(GlusterManager(nodes, {}, "lab").pool, quota_volume(), Job("read")).for_path("/new dir")
    assert directory is not None
    assert directory.size_limit is not None
    assert (directory.size_limit.hard, directory.size_limit.used, directory.status) == (
        2**30,
        None,
        LimitStatus.UNKNOWN,
    )


def test_reading_falls_back_to_the_plain_list() -> None:
    silent = Result(1, "", "parser error : Input is not proper UTF-8, indicate encoding !")
    manager = pool_of(silent, Result(0, recorded_text("quota-list-not-utf8.plain")))
    found = read_quota(manager.pool, quota_volume(), Job("read"))
    assert found.for_path("/lat\udce4in") is not None


def test_directories_come_from_the_first_brick_that_has_them() -> None:
    assert read_directories(pool_of(ok()).pool, quota_volume(), "/", Job("read")) == ("home",)


# ---- Plans


def test_enable_and_disable() -> None:
    off = QuotaTarget(volume(), VolumeQuota(False), state(), "lab")
    plan = plan_enable(off)
    assert plan.steps[-2].command.argv[-2:] == ("cluster.use-anonymous-inode", "no")
    plan = replace(plan, steps=plan.steps[-1:])
    assert command_line(plan) == "volume quota data enable"
    assert undo_line(plan) == "volume quota data disable"
    assert plan.consequences[0].severity is Severity.BUSY
    disable_plan = plan_disable(target(DirectoryQuota("/a", limit()), DirectoryQuota("/b\n", limit())))
    assert command_line(disable_plan) == "volume quota data disable"
    assert (disable_plan.risk, disable_plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")
    assert disable_plan.auto_confirmed_prompts == (
        "Disabling quota will delete all the quota configuration. Do you want to continue?",
    )
    assert disable_plan.consequences[0].title == "2 directories lose their limits"
    assert disable_plan.consequences[0].text == "/a, /b\\n"
    for wrong in (lambda: plan_enable(target()), lambda: plan_disable(off)):
        with pytest.raises(InvalidInput):
            wrong()


def test_limit_plans_and_their_undo() -> None:
    plan = plan_limit(target(), "/home/", "10GB", "70")
    assert command_line(plan) == "volume quota data limit-usage /home 10737418240 70%"
    assert undo_line(plan) == "volume quota data remove /home"
    assert plan.risk is Risk.SAFE
    existing = target(DirectoryQuota("/home", limit(5 * MB, 4 * MB, 60), limit(100, 7)))
    again = plan_limit(existing, "/home", "20 MiB")
    assert undo_line(again) == f"volume quota data limit-usage /home {5 * MB} 60%"
    assert again.steps[0].driver_args["old"] == f"{5 * MB} 60"
    files = plan_limit(existing, "/home", "1,000", is_object_limit=True)
    assert command_line(files) == "volume quota data limit-objects /home 1000"
    # 80 % is the default, so it is not set explicitly
    assert undo_line(files) == "volume quota data limit-objects /home 100"


def test_limit_below_current_usage_warns() -> None:
    plan = plan_limit(target(DirectoryQuota("/a", limit(10 * MB, 8 * MB))), "/a", "4MB")
    assert plan.risk is Risk.CAUTION
    assert plan.consequences[0].severity is Severity.CRITICAL
    assert "contains 8.0" in plan.consequences[0].title
    assert any("larger than the entire volume" in m.title for m in plan_limit(target(), "/a", "900TB").consequences)


@pytest.mark.parametrize("amount", ["", "0", "1x", "-5GB", "99999999PB"])
def test_invalid_sizes_are_rejected(amount: str) -> None:
    with pytest.raises(InvalidInput):
        plan_limit(target(), "/a", amount)


@pytest.mark.parametrize(
    ("percent", "right"), [("80", True), ("55.5%", True), ("0", False), ("101", False), ("x", False)]
)
def test_soft_limits_are_validated(percent: str, right: bool) -> None:
    if right:
        assert command_line(plan_limit(target(), "/a", "1GB", percent)).endswith(f" {percent.removesuffix('%')}%")
    else:
        with pytest.raises(InvalidInput):
            plan_limit(target(), "/a", "1GB", percent)


def test_paths_are_normalized_and_validated() -> None:
    assert [normalize_path(p) for p in ("/", "//", "/a/", "//a//b", "/sp  ace ")] == [
        "/",
        "/",
        "/a",
        "/a/b",
        "/sp  ace ",
    ]
    for wrong in ("", "a", "/a/../b", "/a\0b"):
        with pytest.raises(InvalidInput):
            normalize_path(wrong)
    weird = plan_limit(target(), "/lat\udce4in", "1GB")
    assert any("not valid UTF-8" in m.title for m in weird.consequences)
    assert weird.title == "Limit /lat\\xe4in to 1.0\u00a0GiB"


def test_remove_limit() -> None:
    existing = target(DirectoryQuota("/home", limit(5 * MB)))
    plan = plan_remove(existing, "/home")
    assert (command_line(plan), undo_line(plan)) == (
        "volume quota data remove /home",
        f"volume quota data limit-usage /home {5 * MB}",
    )
    with pytest.raises(InvalidInput, match="no quota limit of this type"):
        plan_remove(existing, "/home", is_object_limit=True)


def test_settings() -> None:
    plan = plan_setting(target(), "soft-timeout", "10s")
    assert command_line(plan) == "volume quota data soft-timeout 10s"
    assert undo_line(plan) == "volume reset data features.soft-timeout"
    soft = plan_setting(target(of=quota_volume(default_soft_limit="70%")), "default-soft-limit", "60")
    assert command_line(soft) == "volume quota data default-soft-limit 60%"
    assert undo_line(soft) == "volume quota data default-soft-limit 70%"
    with pytest.raises(InvalidInput, match="not a valid duration"):
        plan_setting(target(), "alert-time", "1x")


def test_stopped_volume_and_disabled_quota_are_rejected() -> None:
    stopped = target(of=replace(quota_volume(), status=VolumeStatus.STOPPED))
    with pytest.raises(InvalidInput, match="not started"):
        plan_limit(stopped, "/a", "1GB")
    with pytest.raises(InvalidInput, match="are disabled"):
        plan_limit(target(of=volume()), "/a", "1GB")


# ---- Checks


def test_check_detects_a_changed_limit() -> None:
    pool = pool_of(recorded("quota-list-one-path")).pool

    def why(path: str, old: str) -> str:
        args = {"volume": "dist", "path": path, "objects": "", "old": old}
        step = Step("x", "node1", Command(("true",)), "gluster", driver_args=args)
        return precondition_difference("limit_unchanged", pool, step, Job("check"))

    assert why("/dir00", "10485760 80") == ""
    assert "Someone else" in why("/dir00", "5 80")
    assert "Someone else" in why("/dir00", "")
    assert why("/dir00", "?") == ""


def test_checks_detect_whether_quota_is_enabled() -> None:
    pool = pool_of(ok()).pool
    step = Step("x", "node1", Command(("true",)), "gluster", driver_args={"volume": "dist"})
    assert precondition_difference("quota_on", pool, step, Job("check")) == ""
    assert (
        precondition_difference("quota_off", pool, step, Job("check"))
        == "Quotas have been enabled on dist in the meantime."
    )
