"""`volume profile` and `volume top`: recorded output, differences between readings, and plans."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import CommandFailed, InvalidInput, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.subsystems.gluster.commands.changes import require_change_succeeded
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.model import Brick, Volume, VolumeStatus, VolumeType, is_profiled
from nasclustergui.subsystems.gluster.performance.model import (
    BrickProfile,
    FopStats,
    TopMetric,
    profile_delta,
    sum_profiles,
)
from nasclustergui.subsystems.gluster.performance.plans import plan_set_profiling, plan_top_clear
from nasclustergui.subsystems.gluster.performance.read import parse_profile, parse_top, profile_command, top_command
from nasclustergui.subsystems.gluster.performance.text import format_latency
from nasclustergui.subsystems.gluster.traffic import TrafficMonitor
from tests.recorded import pools
from tests.recorded.fake_gluster import answer, make_response, ok

PROFILING_OPTIONS = {"diagnostics.latency-measurement": "on", "diagnostics.count-fop-hits": "on"}


@pytest.mark.parametrize("name", ["profile-info", "profile-info-peek", "profile-info-cumulative"])
def test_counters_are_read_for_each_brick(name: str) -> None:
    found = parse_profile(answer(name))
    assert {brick.brick for brick in found} == {
        "node1:/bricks/d1/rep3",
        "node2:/bricks/d1/rep3",
        "node4:/bricks/d1/rep3n",
    }
    first = next(brick for brick in found if brick.brick.startswith("node1"))
    stat = next(fop for fop in first.fops if fop.name == "STAT")
    assert (stat.calls, stat.average, stat.minimum, stat.maximum) == (5, 45303.8, 37431.0, 70852.0)
    assert {block.size: (block.reads, block.writes) for block in first.blocks}[1024] == (1031, 3000)
    assert (first.read, first.written) == (7275800, 11168024)


def profile_output(*latencies: str) -> GlusterResponse:
    """Return profile XML with one brick's WRITE counters."""
    names = ("avgLatency", "minLatency", "maxLatency")
    times = "".join(f"<{name}>{value}</{name}>" for name, value in zip(names, latencies, strict=True))
    stats = f"<fopStats><fop><name>WRITE</name><hits>90</hits>{times}</fop></fopStats><duration>60</duration>"
    brick = f"<brick><brickName>node1:/b</brickName><cumulativeStats>{stats}</cumulativeStats></brick>"
    output = ok(f"<volProfile><brickCount>1</brickCount>{brick}</volProfile>").stdout
    return make_response("gluster --xml volume profile data info", output)


@pytest.mark.parametrize(
    ("latencies", "version", "average"),
    [
        (("310.5", "120.000000", "66000.000000"), "", 310_500.0),  # decided by the values: no brick responds in 120 ns
        # decided by the version, since the values are ambiguous
        (("50000.0", "1200.0", "66000.0"), "8.6", 50_000_000.0),
        (("50000.0", "1200.0", "66000.0"), "9.0", 50_000.0),
    ],
)
def test_releases_up_to_8_report_microseconds(latencies: tuple[str, ...], version: str, average: float) -> None:
    (brick,) = parse_profile(profile_output(*latencies), version)
    assert brick.fops[0].average == average


def test_stopped_profiling_and_incomplete_output_raise() -> None:
    with pytest.raises(CommandFailed, match="profiling is not enabled"):
        parse_profile(answer("profile-info-not-started"))
    with pytest.raises(UnexpectedOutput):
        parse_profile(answer("profile-info-incremental"))


def test_top_lists_are_read() -> None:
    opened = parse_top(answer("top-open"))
    assert opened[0].files[0].path == "/dir07/heal02387"
    assert (opened[0].files[0].value, opened[0].open_now, opened[0].open_most) == (6, 0, 3)
    measured = parse_top(answer("top-read-perf"))[0]
    assert (measured.throughput, measured.seconds) == (2048.0, 0.000032)
    assert len(parse_top(answer("top-write-perf"))) == 3
    assert parse_top(answer("top-read"))[2].files == ()


def test_top_clear_runs_without_xml() -> None:
    volume = pools.volume()
    assert "--xml" not in str(plan_top_clear(volume, pools.state(volume), "lab").steps[0].command)
    output = "Cleared stats for brick node1:/bricks/d1/rep3\n"
    assert (
        require_change_succeeded(make_response("gluster --mode=script volume top data clear", output)) == output.strip()
    )


def test_commands_use_gluster_argument_order_and_peek() -> None:
    assert profile_command("data").argv[-5:] == ("volume", "profile", "data", "info", "peek")
    line = str(top_command("data", TopMetric.READ_PERF, 5, block_size=4096, block_count=16))
    assert line.endswith("volume top data read-perf bs 4096 count 16 list-cnt 5")
    assert str(top_command("data", TopMetric.OPEN, 5)).endswith("volume top data open list-cnt 5")


def test_delta_average_covers_only_new_calls() -> None:
    (first, *_others) = parse_profile(answer("profile-info"))
    stat = next(fop for fop in first.fops if fop.name == "STAT")
    later = replace(stat, calls=10, average=(stat.total_time_ns + 5 * 1000.0) / 10)
    fops = tuple(later if fop.name == "STAT" else fop for fop in first.fops)
    found = profile_delta(first, replace(first, fops=fops, seconds=first.seconds + 6, read=first.read + 60))
    assert found is not None
    new = {fop.name: fop for fop in found.fops}
    assert new["STAT"].calls == 5
    assert new["STAT"].average == pytest.approx(1000.0)
    assert (found.seconds, found.read, new["OPEN"].calls, new["OPEN"].average) == (6, 60, 0, None)
    assert found.blocks[0].reads == 0
    fewer = replace(first, fops=tuple(replace(fop, calls=0) for fop in first.fops))
    assert profile_delta(first, fewer) is None  # the counters were reset


def test_brick_profiles_are_summed() -> None:
    found = parse_profile(answer("profile-info"))
    total = sum_profiles(found, "all")
    writes = [fop for brick in found for fop in brick.fops if fop.name == "WRITE"]
    write = next(fop for fop in total.fops if fop.name == "WRITE")
    assert write.calls == sum(fop.calls for fop in writes)
    assert write.average == pytest.approx(sum(fop.total_time_ns for fop in writes) / write.calls)
    assert total.written == sum(brick.written for brick in found)
    assert sum_profiles([], "all").fops == ()


@pytest.mark.parametrize(
    ("value", "text"), [(None, "—"), (45303.8, "45.3\u00a0µs"), (1.2e6, "1.2\u00a0ms"), (14.26e9, "14.3\u00a0s")]
)
def test_latencies_are_formatted_with_units(value: float | None, text: str) -> None:
    assert format_latency(value) == text


def test_profiling_plans() -> None:
    volume = pools.volume()
    plan = plan_set_profiling(volume, True, pools.state(volume), "lab")
    assert plan.consequences[0].severity is Severity.INFO
    assert str(plan.steps[0].undo_command).endswith("volume profile data stop")
    profiled = pools.volume(options=PROFILING_OPTIONS)
    assert is_profiled(profiled)
    assert str(plan_set_profiling(profiled, False, pools.state(profiled), "lab").steps[0].command).endswith("data stop")
    stopped = replace(volume, status=VolumeStatus.STOPPED)
    for wrong, on in ((volume, False), (profiled, True), (stopped, True)):
        with pytest.raises(InvalidInput):
            plan_set_profiling(wrong, on, pools.state(wrong), "lab")
    with pytest.raises(InvalidInput):
        plan_top_clear(stopped, pools.state(stopped), "lab")
    assert plan_top_clear(volume, pools.state(volume), "lab").steps[0].export_success_marker == "Cleared stats"


def test_volume_traffic_is_reported_as_clients_see_it() -> None:
    """Writes are counted by both replicas, and a brick whose counters were reset gives no rate."""

    def brick(name: str, read: int, written: int, calls: int) -> BrickProfile:
        fops = (FopStats("WRITE", calls, 2e6, None, None), FopStats("LOOKUP", 100 * calls, 9e9, None, None))
        return BrickProfile(brick=name, seconds=60, read=read, written=written, fops=fops, blocks=())

    copies = tuple(Brick(f"node{n}", "/b") for n in (1, 2))
    volume = Volume(
        "data", "d", VolumeType.REPLICATE, VolumeStatus.STARTED, copies, replica=2, options=PROFILING_OPTIONS
    )
    readings = [[brick(each.name, n * 1000, n * 5000, n) for each in copies] for n in (1, 3, 2)]
    watch = TrafficMonitor(lambda _volume, _job: readings.pop(0))
    watch.sample([volume])
    assert watch.rates == {}
    watch._previous = {name: (at - 10, bricks) for name, (at, bricks) in watch._previous.items()}
    watch.sample([volume])
    found = watch.rates["data"]
    assert found == (pytest.approx(400, rel=0.1), pytest.approx(1000, rel=0.1), pytest.approx(2))
    watch.sample([volume])
    assert watch.rates == {}


def test_only_profiled_volumes_are_queried(monkeypatch: pytest.MonkeyPatch) -> None:
    queried: list[str] = []
    watch = TrafficMonitor(lambda volume, _job: queried.append(volume) or ())  # type: ignore[func-returns-value]
    plain = Volume("plain", "p", VolumeType.DISTRIBUTE, VolumeStatus.STARTED, ())
    counted = replace(plain, name="counted", options=PROFILING_OPTIONS)
    for seconds in (100.0, 101.0, 131.0):
        monkeypatch.setattr("time.monotonic", lambda at=seconds: at)
        watch.sample_if_due([plain, counted])
        assert bool(watch._thread) == (seconds > 130)
    assert watch._thread is not None
    watch._thread.join()
    assert queried == ["counted"]
