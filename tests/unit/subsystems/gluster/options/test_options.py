"""Options: parsing, the plans for changes, and which values are rejected or warned about."""

from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, NasError, UnexpectedOutput
from nasclustergui.core.events import Severity
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import from_json
from nasclustergui.core.undo import undo_plan
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.options import driver, read
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE, OptionSet, VolumeOption
from nasclustergui.subsystems.gluster.options.plans import (
    plan_op_version,
    plan_options,
    plan_reset_all,
    reason_not_resettable,
)
from nasclustergui.subsystems.gluster.options.risks import OptionChange, option_warnings
from nasclustergui.subsystems.gluster.options.value_types import ValueKind, infer_value_type, input_hint, value_warning
from tests.recorded.fake_gluster import FakeNodes, make_response, ok, recorded, refused
from tests.recorded.plan_text import to_json
from tests.recorded.pools import state, volume
from tests.support.gluster_checks import precondition_difference

FOLDER = Path(__file__).parents[4] / "recorded" / "gluster_options"
COMMAND_PREFIX = "gluster --mode=script --timeout=60 --xml "


def recorded_text(name: str) -> str:
    return (FOLDER / name).read_text(encoding="utf-8")


def with_options(**more: str) -> Volume:
    explicit = {name.replace("__", ".").replace("_", "-"): value for name, value in more.items()}
    return replace(volume(), options=explicit)


VALUES = read.parse_values(make_response("gluster --xml volume get rep all", recorded_text("volume-get-all.xml")))


def pool_script(node: str, words: tuple[str, ...]) -> Result:
    """A fake pool whose volume rep3 has the recorded options."""
    match words:
        case ["pool", "list"]:
            return recorded("pool-list-3nodes")
        case ["volume", "info", *_]:
            return recorded("volume-info-with-options")
        case ["volume", "get", "all", "all"]:
            return Result(0, recorded_text("volume-get-pool.xml"))
        case ["volume", "get", "all", name]:
            value = "60%" if name.endswith("ratio") else "on"
            opt = f"<volGetopts><count>1</count><Opt><Option>{name}</Option><Value>{value}</Value></Opt></volGetopts>"
            return ok(opt)
        case ["volume", "get", "gone", *_]:
            return refused("Volume gone does not exist")
        case ["volume", "get", *_]:
            return Result(0, recorded_text("volume-get-all.xml"))
        case ["volume", "set", "help-xml"]:
            return Result(0, recorded_text("volume-set-help.xml"))
        case ["sh", "-c", *_]:
            return Result(0, recorded_text("groups.txt")) if node == "node2" else Result(1, "", "cd: no such directory")
    return ok()


@pytest.fixture
def manager() -> GlusterManager:
    return GlusterManager(FakeNodes(pool_script), {}, "lab")


def options(*explicit: str) -> OptionSet:
    found = {name: read.build_option(name, VALUES, {}, dict.fromkeys(explicit, "x")) for name in VALUES}
    return OptionSet("data", found, 1.0)


def command_lines(plan: Plan) -> list[str]:
    assert from_json(to_json(plan)) == plan
    assert all(step.export_success_marker and step.precondition.endswith("option_unchanged") for step in plan.steps)
    return [str(step.command).removeprefix(COMMAND_PREFIX) for step in plan.steps]


# ---- Reading


def test_values_record_whether_they_are_defaults() -> None:
    assert len(VALUES) == 336  # six of the 342 are listed twice
    assert VALUES["performance.cache-size"] == ("32MB", True)  # from the first of the two translators that have it
    assert VALUES["performance.client-io-threads"] == ("off", False)
    assert VALUES["cluster.subvols-per-directory"] == ("", True)
    one = read.parse_values(GlusterResponse(Command(("gluster",)), recorded("volume-get-one-option")))
    assert one == {"performance.cache-size": ("64MB", False)}


def test_incomplete_list_is_rejected() -> None:
    cut = recorded_text("volume-get-all.xml").replace("<count>342</count>", "<count>343</count>")
    with pytest.raises(UnexpectedOutput):
        read.parse_values(make_response("gluster --xml volume get rep all", cut))
    empty = "<cliOutput><opRet>0</opRet><volGetopts><count>0</count></volGetopts></cliOutput>"
    with pytest.raises(UnexpectedOutput):
        read.parse_values(make_response("gluster --xml volume get rep all", empty))


def test_volume_options_combine_values_help_and_explicit_settings(manager: GlusterManager) -> None:
    found = read.read_options(manager.pool, "rep3", {"performance.io-cache": "off", "user.mine": "x"}, Job("read"))
    cache = found.get("performance.cache-size")
    assert cache is not None
    assert (cache.value, cache.default, cache.is_set) == ("32MB", "32MB", False)
    assert cache.description.startswith("Deprecated option.")
    configured = found.get("user.mine")
    set_one = found.get("performance.io-cache")
    assert (configured.is_set, configured.is_user_defined) == (True, True)  # type: ignore[union-attr]
    assert (set_one.value, set_one.default, set_one.is_set) == ("off", "off", True)  # type: ignore[union-attr]
    assert found.get("cluster.server-quorum-ratio") is None  # a pool option
    assert found.full_names("cache-size") == ("performance.cache-size",)
    assert found.full_names("read-ahead") == ("performance.read-ahead",)
    assert len(found.by_name) > 320


def test_pool_options(manager: GlusterManager) -> None:
    found = read.read_options(manager.pool, POOL_SCOPE, {}, Job("read"))
    version = found.get("cluster.op-version")
    ratio = found.get("cluster.server-quorum-ratio")
    assert version is not None
    assert version.value == "100000"
    assert ratio is not None
    assert (ratio.value, ratio.is_set) == ("51", False)


def test_option_help_is_read_once_per_release() -> None:
    release = ["100000"]

    def script(node: str, words: tuple[str, ...]) -> Result:
        found = pool_script(node, words)
        return replace(found, stdout=found.stdout.replace("100000", release[0]))

    nodes = FakeNodes(script)
    pool = GlusterManager(nodes, {}, "lab").pool
    for version, expected_reads in (("100000", 1), ("100000", 1), ("110000", 2)):
        release[0] = version
        assert read.read_options(pool, "rep3", {}, Job("read")).by_name["performance.cache-size"].description
        assert len(nodes.commands("volume", "set", "help-xml")) == expected_reads


def test_group_files_are_read_from_a_node_that_has_them(manager: GlusterManager) -> None:
    found = {profile.id: profile for profile in read.read_option_groups(manager.pool, Job("read"))}
    assert list(found)[:3] == ["virt", "small-files", "samba"]
    assert found["virt"].source == "node2:/var/lib/glusterd/groups/virt"
    assert found["virt"].values["features.shard"] == "on"
    assert found["small-files"].values.keys() == (found["metadata-cache"].values | found["nl-cache"].values).keys()  # type: ignore[operator]
    assert "gluster-block" in found


def test_built_in_groups_are_used_without_group_files() -> None:
    found = {profile.id: profile for profile in read.build_option_groups({}, "")}
    assert "built in" in found["virt"].source
    assert list(found) == ["virt", "small-files", "samba", "metadata-cache", "nl-cache"]


def test_built_in_groups_match_those_shipped_with_gluster() -> None:
    shipped = read.parse_groups(Result(0, recorded_text("groups.txt")))
    for name, values in read.BUILT_IN_GROUPS.items():
        assert list(values.items()) == list(shipped[name].items()), name


def test_truncated_group_files_are_rejected() -> None:
    for result in (Result(0, "== virt\na.b=on\n"), Result(1, "=="), Result(0, "")):
        with pytest.raises(UnexpectedOutput):
            read.parse_groups(result)


# ---- Value types


@pytest.mark.parametrize(
    ("name", "kind"),
    [
        ("performance.cache-size", ValueKind.SIZE),
        ("performance.quick-read", ValueKind.SWITCH),
        ("network.remote-dio", ValueKind.SWITCH),
        ("cluster.quorum-type", ValueKind.CHOICE),
        ("diagnostics.client-log-level", ValueKind.CHOICE),
        ("network.ping-timeout", ValueKind.NUMBER),
        ("cluster.min-free-disk", ValueKind.PERCENT),
        ("auth.allow", ValueKind.TEXT),
    ],
)
def test_value_kind_is_inferred(name: str, kind: ValueKind) -> None:
    assert infer_value_type(read.build_option(name, VALUES, {}, {})).kind is kind


def test_value_warnings_do_not_block_the_plan() -> None:
    ping = infer_value_type(read.build_option("network.ping-timeout", VALUES, {}, {}))
    assert value_warning(ping, "5000") == "The value should be between 0 and 1013."
    assert value_warning(ping, "abc") == "This is not a number."
    assert value_warning(ping, "30") == ""
    assert input_hint(ping) == "A number from 0 to 1013."
    switch = infer_value_type(read.build_option("performance.quick-read", VALUES, {}, {}))
    assert switch.choices == ("on", "off")
    assert value_warning(switch, "YES") == ""
    assert value_warning(switch, "maybe")
    threads = VolumeOption("cluster.shd-max-threads", "1", "1", False, "Minimum value is 1, maximum value is 64.")
    assert (infer_value_type(threads).low, infer_value_type(threads).high) == (1, 64)
    assert value_warning(infer_value_type(read.build_option("cluster.min-free-disk", VALUES, {}, {})), "10GB") == ""
    plan = plan_options(volume(), {"network.ping-timeout": "5000"}, options(), state(), "lab")
    assert any("may reject" in meaning.title for meaning in plan.consequences)


# ---- Plans


def test_each_option_is_a_step_with_an_undo() -> None:
    configured = with_options(performance__cache_size="64MB")
    wanted = {"performance.cache-size": "128MB", "network.ping-timeout": "30", "performance.read-ahead": "off"}
    plan = plan_options(configured, wanted, options(), state(), "lab")
    assert command_lines(plan) == [
        "volume set data performance.cache-size 128MB",
        "volume set data network.ping-timeout 30",
        "volume set data performance.read-ahead off",
    ]
    assert [str(step.undo_command).removeprefix(COMMAND_PREFIX) for step in plan.steps] == [
        "volume set data performance.cache-size 64MB",
        "volume reset data network.ping-timeout",
        "volume reset data performance.read-ahead",
    ]
    assert plan.steps[0].title == "performance.cache-size: 64MB → 128MB"
    assert plan.steps[1].title == "network.ping-timeout: 42 (default) → 30"
    assert plan.rollback_on_failure
    assert plan.risk is Risk.SAFE
    assert plan.title == "Change 3 options of data"


def test_undo_of_a_reset_restores_the_old_value() -> None:
    configured = with_options(performance__cache_size="64MB")
    plan = plan_options(configured, {"performance.cache-size": None}, options(), state(), "lab")
    assert command_lines(plan) == ["volume reset data performance.cache-size"]
    assert str(plan.steps[0].undo_command).endswith("volume set data performance.cache-size 64MB")
    assert plan.steps[0].title == "performance.cache-size: 64MB → 32MB (default)"


def test_unchanged_options_are_skipped() -> None:
    configured = with_options(performance__cache_size="64MB")
    with pytest.raises(InvalidInput, match="already have the requested values"):
        plan_options(configured, {"performance.cache-size": "64MB", "auth.allow": None}, options(), state(), "lab")


@pytest.mark.parametrize(
    ("name", "value", "hint"),
    [
        ("user.x", "a\nb", "prevents glusterd from restarting"),
        ("user.x", "x" * 4100, "4,000 bytes"),
        ("user.x", "lat\udce9n", "glusterd"),
        ("auth.allow", " ", "reset the option"),
        ("features.quota", "on", "volume quota"),
        ("features.bitrot", None, "volume bitrot"),
        ("cluster.granular-entry-heal", "off", "granular-entry-heal"),
        ("user.x", None, "all other options"),
        ("nfs.disable", None, "Set the value"),
        ("help", "x", ""),
        ("bad name", "x", ""),
        ("cluster.op-version", "1", ""),
    ],
)
def test_values_that_would_damage_gluster_are_rejected(name: str, value: str | None, hint: str) -> None:
    configured = with_options(user__x="1", nfs__disable="on", features__bitrot="on")
    with pytest.raises(InvalidInput) as caught:
        plan_options(configured, {name: value}, options(), state(), "lab")
    assert hint in caught.value.hint


@pytest.mark.parametrize(
    ("name", "value", "risk", "severity"),
    [
        ("features.shard", "on", Risk.CAUTION, Severity.WARN),
        ("cluster.quorum-type", "none", Risk.DESTRUCTIVE, Severity.CRITICAL),
        ("cluster.quorum-type", "fixed", Risk.DESTRUCTIVE, Severity.CRITICAL),
        ("cluster.quorum-count", "1", Risk.CAUTION, Severity.CRITICAL),
        ("cluster.server-quorum-type", "server", Risk.CAUTION, Severity.WARN),
        ("network.ping-timeout", "0", Risk.CAUTION, Severity.CRITICAL),  # disables pings
        ("network.ping-timeout", "3", Risk.CAUTION, Severity.WARN),
        ("network.ping-timeout", "120", Risk.SAFE, Severity.WARN),
        ("storage.reserve", "0", Risk.CAUTION, Severity.WARN),
        ("storage.reserve", "80", Risk.CAUTION, Severity.CRITICAL),
        ("storage.reserve", "2TB", Risk.CAUTION, Severity.CRITICAL),
        ("auth.allow", "10.0.0.1", Risk.CAUTION, Severity.CRITICAL),
        ("auth.reject", "10.0.0.1", Risk.CAUTION, Severity.CRITICAL),
        ("nfs.disable", "off", Risk.CAUTION, Severity.WARN),
        ("cluster.force-migration", "on", Risk.CAUTION, Severity.CRITICAL),
        ("features.read-only", "on", Risk.CAUTION, Severity.CRITICAL),
        ("cluster.self-heal-daemon", "off", Risk.CAUTION, Severity.CRITICAL),
        ("config.transport", "rdma", Risk.CAUTION, Severity.CRITICAL),
        ("diagnostics.client-log-level", "TRACE", Risk.SAFE, Severity.WARN),
        ("cluster.favorite-child-policy", "mtime", Risk.CAUTION, Severity.WARN),
        ("storage.health-check-interval", "0", Risk.CAUTION, Severity.WARN),
        ("debug.error-gen", "client", Risk.CAUTION, Severity.CRITICAL),
    ],
)
def test_dangerous_values_are_explained(name: str, value: str, risk: Risk, severity: Severity) -> None:
    plan = plan_options(volume(), {name: value}, options(), state(), "lab")
    assert plan.risk is risk
    assert plan.consequences[0].severity is severity


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("storage.reserve", "200"),  # bytes
        ("storage.reserve", "2GB"),
        ("cluster.quorum-type", "auto"),
        ("cluster.quorum-count", "2"),
        ("network.ping-timeout", "20"),
        ("storage.health-check-interval", "10"),
    ],
)
def test_harmless_values_get_no_warning(name: str, value: str) -> None:
    plan = plan_options(with_options(auth__allow="10.1.1.1"), {name: value}, options(), state(), "lab")
    assert plan.risk is Risk.SAFE
    assert all(meaning.severity is Severity.INFO for meaning in plan.consequences)


def test_prompts_hidden_by_script_mode_are_shown() -> None:
    plan = plan_options(volume(), {"nfs.disable": "off"}, options(), state(), "lab")
    assert plan.auto_confirmed_prompts[0].startswith("Gluster NFS is being deprecated")


def test_disabling_sharding_needs_typed_confirmation() -> None:
    configured = with_options(features__shard="on")
    for wanted in ("off", None):
        found = OptionSet("data", {"features.shard": VolumeOption("features.shard", "on", "off", True)}, 1.0)
        plan = plan_options(configured, {"features.shard": wanted}, found, state(), "lab")
        assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")


@pytest.mark.parametrize(
    "wanted",
    [
        {"cluster.quorum-type": "none"},
        {"cluster.quorum-type": "fixed"},  # without a count one brick is enough
        {"cluster.quorum-type": "fixed", "cluster.quorum-count": "1"},
        {"cluster.quorum-count": "1", "cluster.quorum-type": "fixed"},
    ],
)
def test_quorum_that_allows_split_brain_needs_typed_confirmation(wanted: dict[str, str]) -> None:
    plan = plan_options(volume(), wanted, options(), state(), "lab")
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")


def test_quorum_none_warns_even_if_gluster_already_shows_none() -> None:
    found = OptionSet("data", {"cluster.quorum-type": VolumeOption("cluster.quorum-type", "none", "none")}, 1.0)
    assert plan_options(volume(), {"cluster.quorum-type": "none"}, found, state(), "lab").risk is Risk.DESTRUCTIVE


def test_server_quorum_that_stops_bricks_needs_typed_confirmation() -> None:
    low = replace(state(), peers=tuple(replace(p, connected=n == 0) for n, p in enumerate(state().peers)))
    plan = plan_options(volume(), {"cluster.server-quorum-type": "server"}, options(), low, "lab")
    assert (plan.risk, plan.confirmation_name) == (Risk.DESTRUCTIVE, "data")
    assert "stop immediately" in plan.consequences[0].text


def test_consequences_are_sorted_by_severity() -> None:
    wanted = {"network.ping-timeout": "3", "cluster.quorum-type": "none", "storage.owner-uid": "36"}
    plan = plan_options(volume(), wanted, options(), state(), "lab")
    assert [meaning.severity for meaning in plan.consequences] == [Severity.CRITICAL, Severity.WARN, Severity.INFO]


def test_unknown_options_are_left_to_gluster() -> None:
    plan = plan_options(volume(), {"features.new-one": "1"}, options(), state(), "lab")
    assert any("Not in gluster's list" in meaning.title for meaning in plan.consequences)


def test_reset_all_keeps_creation_defaults() -> None:
    configured = with_options(
        cluster__granular_entry_heal="on",
        performance__client_io_threads="off",
        storage__fips_mode_rchecksum="on",
        nfs__disable="on",
        features__quota="on",
        features__quota_deem_statfs="on",
        user__x="1",
        performance__cache_size="64MB",
        cluster__quorum_type="fixed",
    )
    plan = plan_reset_all(configured, options(), state(), "lab")
    assert command_lines(plan) == ["volume reset data performance.cache-size", "volume reset data cluster.quorum-type"]
    assert "created" in reason_not_resettable("performance.client-io-threads", "off")
    assert reason_not_resettable("performance.client-io-threads", "on") == ""
    with pytest.raises(InvalidInput, match="no user-set options"):
        plan_reset_all(with_options(nfs__disable="on"), options(), state(), "lab")


def test_pool_options_are_planned_like_volume_options() -> None:
    ratio = "cluster.server-quorum-ratio"
    current = OptionSet(POOL_SCOPE, {ratio: VolumeOption(ratio, "60%", "51", True)}, 1.0)
    plan = plan_options(None, {ratio: "50"}, current, state(), "lab")
    assert command_lines(plan) == [f"volume set all {ratio} 50"]
    assert str(plan.steps[0].undo_command).endswith(f"volume set all {ratio} 60%")
    assert "same_volume" not in plan.steps[0].precondition
    assert plan.consequences[0].title == "Half of the pool is not a majority"
    assert plan.title == f"Set pool option {ratio}"


def test_ratio_that_stops_bricks_needs_typed_confirmation() -> None:
    ratio = "cluster.server-quorum-ratio"
    current = OptionSet(POOL_SCOPE, {ratio: VolumeOption(ratio, "51", "51")}, 1.0)
    enforced = state(with_options(cluster__server_quorum_type="server"))
    low = replace(enforced, peers=tuple(replace(p, connected=n == 0) for n, p in enumerate(enforced.peers)))
    plan = plan_options(None, {ratio: "90"}, current, low, "lab")
    assert plan.risk is Risk.DESTRUCTIVE
    assert plan_options(None, {ratio: "90"}, current, enforced, "lab").risk is Risk.SAFE


def test_op_version_can_only_be_raised() -> None:
    current = OptionSet(
        POOL_SCOPE,
        {n: VolumeOption(n, v) for n, v in (("cluster.op-version", "90000"), ("cluster.max-op-version", "100000"))},
        1.0,
    )
    plan = plan_op_version("100000", current, state(), "lab")
    assert command_lines(plan) == ["volume set all cluster.op-version 100000"]
    assert plan.risk is Risk.DESTRUCTIVE
    assert "peers_connected" in plan.steps[0].precondition
    for wrong in ("90000", "80000", "110000", "ten"):
        with pytest.raises(InvalidInput):
            plan_op_version(wrong, current, state(), "lab")


# ---- Checks


def test_check_detects_concurrent_changes(manager: GlusterManager) -> None:
    (plan_step,) = plan_options(volume(), {"network.ping-timeout": "30"}, options(), state(), "lab").steps
    args = {**plan_step.driver_args, "volume": "rep3"}
    assert (
        precondition_difference("option_unchanged", manager.pool, replace(plan_step, driver_args=args), Job("check"))
        == ""
    )
    args["option"] = "performance.cache-size"
    found = precondition_difference(
        "option_unchanged", manager.pool, replace(plan_step, driver_args=args), Job("check")
    )
    assert "has changed performance.cache-size to" in found
    args |= {"was_set": "yes", "old": "1", "option": "auth.allow"}
    assert "has reset auth.allow" in precondition_difference(
        "option_unchanged", manager.pool, replace(plan_step, driver_args=args), Job("check")
    )
    pool_args = {
        "volume": POOL_SCOPE,
        "option": "cluster.server-quorum-ratio",
        "was_set": "yes",
        "old": "60%",
        "new": "",
    }
    assert (
        precondition_difference(
            "option_unchanged", manager.pool, replace(plan_step, driver_args=pool_args), Job("check")
        )
        == ""
    )


def test_reported_success_without_effect_fails(manager: GlusterManager) -> None:
    (step,) = plan_options(volume(), {"network.ping-timeout": "30"}, options(), state(), "lab").steps
    with pytest.raises(NasError, match="but it is set to"):
        driver.follow_option_applied(
            manager.pool, replace(step, driver_args={**step.driver_args, "volume": "rep3"}), Job("follow")
        )
    good = {**step.driver_args, "volume": "rep3", "option": "performance.cache-size"}
    good["new"] = manager.pool.read_volumes_and_peers(Job("x")).volume("rep3").options["performance.cache-size"]  # type: ignore[union-attr]
    driver.follow_option_applied(manager.pool, replace(step, driver_args=good), Job("follow"))


@pytest.mark.parametrize(
    ("value", "titles"), [("*", []), ("", []), ("web1", ["Clients with other certificate names lose access"])]
)
def test_ssl_allow_is_an_allow_list(value: str, titles: list[str]) -> None:
    change = OptionChange("auth.ssl-allow", old="web2", new=value, volume=volume(), state=state())
    assert [warning.consequence.title for warning in option_warnings(change)] == titles


def test_disabling_the_disperse_heal_daemon_warns() -> None:
    change = OptionChange(
        "cluster.disperse-self-heal-daemon", old="enable", new="disable", volume=volume(), state=state()
    )
    assert option_warnings(change)


def test_resetting_the_count_of_a_fixed_quorum_warns_of_split_brain() -> None:
    fixed = volume(options={"cluster.quorum-type": "fixed", "cluster.quorum-count": "2"})
    change = OptionChange("cluster.quorum-count", old="2", new="", volume=fixed, state=state(fixed))
    assert [warning.risk for warning in option_warnings(change)] == [Risk.DESTRUCTIVE]


@pytest.mark.parametrize(
    ("value", "effects"),
    [
        (None, ["opens-to-everyone"]),
        ("10.1.1.1,*.*.*.*", ["opens-to-everyone"]),
        ("10.*", ["widens"]),
        ("/a(10.1.1.1)", ["widens"]),
        ("10.1.1.7,10.1.2.0/24", []),
    ],
)
def test_admitting_more_clients_is_named(value: str | None, effects: list[str]) -> None:
    plan = plan_options(with_options(auth__allow="10.1.*"), {"auth.allow": value}, options(), state(), "lab")
    assert [change.access_effect for change in plan.access_changes] == effects


def test_restricting_a_volume_names_its_snapshots_and_what_an_undo_opens() -> None:
    plan = plan_options(replace(with_options(), snapshot_count=1), {"auth.allow": "10.1.*"}, options(), state(), "lab")
    assert plan.consequences[-1].title == "Existing snapshots keep their allowed clients"
    assert not plan.opens_to_everyone
    assert undo_plan(plan).opens_to_everyone
