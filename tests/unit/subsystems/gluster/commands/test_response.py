"""Classification of gluster CLI responses as success, rejection or unexpected output."""

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, LockBusy, NasError, ServiceDown, UnexpectedOutput
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.commands.refusals import explain
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, failed_on_non_utf8
from nasclustergui.subsystems.gluster.commands.volumes import parse_volumes
from tests.recorded.check import parsed
from tests.recorded.fake_gluster import FOLDER, answer, make_response, xml

EMPTY = xml("<volInfo><volumes><count>0</count></volumes></volInfo>")
INFO = "gluster --mode=script --xml volume info"


def error_of(given: GlusterResponse) -> NasError:
    with pytest.raises(NasError) as caught:
        parsed(given)
    return caught.value


def test_hung_glusterd_is_not_read_as_empty_pool() -> None:
    error = error_of(answer("glusterd-hung-volume-info-from-itself-timeout5"))
    assert isinstance(error, ServiceDown)
    assert str(error) == "node3: glusterd is not responding"
    assert "exit status 0" in error.details


@pytest.mark.parametrize(
    ("stdout", "stderr", "status"),
    [
        (EMPTY + "Error : Request timed out\n", "", 0),
        (EMPTY, "Error : Request timed out\n", 0),
        (EMPTY, "Error: request timed out", 1),
        ("Error : Request timed out\n" + EMPTY, "", 0),
    ],
)
def test_timeout_message_overrides_valid_xml(stdout: str, stderr: str, status: int) -> None:
    assert isinstance(error_of(make_response(INFO, stdout, status, stderr)), ServiceDown)


def test_timed_out_change_has_unknown_outcome() -> None:
    error = error_of(make_response("gluster --xml volume stop data", "Error : Request timed out\n", 1))
    assert "may or may not have been applied" in str(error)


@pytest.mark.parametrize("place", ["stdout", "stderr"])
def test_stopped_glusterd_is_recognized(place: str) -> None:
    text = "Connection failed. Please check if gluster daemon is operational.\n"
    given = make_response(INFO, text if place == "stdout" else "", 1, text if place == "stderr" else "")
    error = error_of(given)
    assert isinstance(error, ServiceDown)
    assert str(error) == "node1: glusterd is not running"
    assert "systemctl enable --now glusterd" in error.hint
    assert "gluster peer restart" in error.hint


def test_missing_gluster_is_recognized() -> None:
    error = error_of(make_response(INFO, "", 127, "bash: line 1: gluster: command not found"))
    assert isinstance(error, ServiceDown)
    assert "not installed" in str(error)


@pytest.mark.parametrize(
    "stdout",
    [
        "",
        "   \n",
        "Welcome to node1\n" + EMPTY,
        EMPTY[: len(EMPTY) // 2],
        EMPTY + EMPTY,
        EMPTY + "trailing words",
        "<html></html>",
        "<cliOutput></cliOutput>",
        xml("<volInfo/>"),
        EMPTY.replace("<opRet>0</opRet>", "<opRet>zero</opRet>"),
        EMPTY.replace("<opRet>0</opRet>", ""),
        EMPTY.replace("<count>0</count>", "<count>1</count>"),
        EMPTY.replace("<count>0</count>", ""),
        '<!DOCTYPE x [<!ENTITY a "aaaa">]>' + EMPTY,
        "XML output not supported. Ignoring '--xml' option\nNo volumes present\n",
        "\udcff\udcfe" + EMPTY,
        EMPTY.replace("cliOutput>\n<opRet", "cliOutput>\udce9<opRet"),
    ],
)
def test_malformed_output_is_unexpected(stdout: str) -> None:
    error = error_of(make_response(INFO, stdout))
    assert isinstance(error, UnexpectedOutput)
    assert error.hint
    assert "volume info" in error.details


def test_success_with_nonzero_exit_status_fails() -> None:
    error = error_of(make_response(INFO, EMPTY, 1))
    assert isinstance(error, CommandFailed)
    assert "exited with status 1" in str(error)


def test_empty_pool_is_not_an_error() -> None:
    assert parsed(make_response(INFO, EMPTY)) == ()


def test_nested_failure_fails_response() -> None:
    inner = "<snapshot><opRet>-1</opRet><opErrstr>it broke</opErrstr></snapshot>"
    body = f"<snapDelete><snapshots>{inner}</snapshots></snapDelete>"
    error = error_of(make_response("gluster --xml snapshot delete all", xml(body)))
    assert str(error) == "node1: it broke"


def test_undeleted_snapshot_fails_response() -> None:
    body = "<snapDelete><snapshots><snapshot><status>Failure</status><name>s</name></snapshot></snapshots></snapDelete>"
    assert isinstance(error_of(make_response("gluster --xml snapshot delete all", xml(body))), CommandFailed)


def test_original_message_is_kept_in_details() -> None:
    error = error_of(answer("volume-create-brick-of-deleted-volume"))
    assert "<opErrstr>/bricks/d1/o is already part of a volume</opErrstr>" in error.details
    assert "gluster --mode=script --xml volume create other2" in error.details
    assert "Choose a different directory" in error.hint


@pytest.mark.parametrize(
    ("text", "errno", "kind"),
    [
        ("Another transaction is in progress for data. Please try again after some time.", 30802, LockBusy),
        ("Another transaction is in progress. Please try again after some time.", 30800, LockBusy),
        ("Locking failed on node3. Please check log file for details.", 30800, LockBusy),
        ("something new", 30802, LockBusy),
        ("volume get option: failed", 30800, LockBusy),
        ("volume get option: failed: Did you mean ctime.noatime?", 30800, CommandFailed),
        ("Locking volume options is not allowed", 30800, CommandFailed),
        ("Volume data rebalance is in progress. Please retry after completion", 30800, CommandFailed),
    ],
)
def test_only_lock_messages_raise_lock_busy(text: str, errno: int, kind: type[CommandFailed]) -> None:
    assert explain(text, errno).error_class is kind


def test_phase_prefix_is_removed_from_rejections() -> None:
    assert (
        explain("Pre Validation failed on node2. Volume data already exists").message
        == "a volume named data already exists"
    )
    assert (
        explain("Commit failed on node4. Please check log file for details.").message == "the operation failed on node4"
    )
    assert "node4" in explain("Staging failed on node4. Please check log file for details.").message


def test_rejection_is_attributed_to_rejecting_node() -> None:
    """The same path is a live brick on the queried node, where it must not be cleaned."""
    words = "Pre Validation failed on node2. /bricks/d1/data is already part of a volume"
    with pytest.raises(CommandFailed) as refused:
        parsed(make_response("volume add-brick x node2:/bricks/d1/data", xml(ret=-1, errno=30800, text=words)))
    assert str(refused.value).startswith("node2: /bricks/d1/data is already part of a volume")
    assert not refused.value.details.startswith("node2$ gluster")
    assert not explain("Staging failed on localhost. Volume data already exists").node


def test_failed_heal_launch_is_explained_by_reason() -> None:
    launch = "Launching heal operation to perform index self heal on volume d has been unsuccessful:\n"
    error = error_of(
        make_response("gluster volume heal d", "", 1, launch + "Commit failed on node2. Please check log file.")
    )
    assert str(error) == "node1: the operation failed on node2"


def test_unknown_rejections_keep_original_message() -> None:
    assert explain("The moon is full.").message == "the moon is full"
    assert explain("SELinux says {no}").message == "SELinux says {no}"
    assert explain("/bricks/{x} is already part of a volume").message.startswith("/bricks/{x} is already part")
    assert explain("").message == ""


def test_rejection_without_reason_has_fallback_message() -> None:
    error = error_of(make_response("gluster --xml volume set data a b", xml(ret=-1, errno=30800)))
    assert str(error) == "node1: GlusterFS rejected the command without giving a reason"


def test_usage_text_is_not_used_as_reason() -> None:
    error = error_of(make_response("gluster --xml volume create a b", "", 1, "\nUsage:\nvolume create <NEW-VOLNAME>\n"))
    assert str(error) == "node1: GlusterFS does not support this command syntax"


@pytest.mark.parametrize(
    "line", ["gluster volume heal data", "gluster volume heal data full", "gluster volume heal data enable"]
)
def test_heal_launch_must_report_success(line: str) -> None:
    good = "Launching heal operation to perform index self heal on volume data has been successful\n"
    assert parsed(make_response(line, good)) == good.strip()
    assert isinstance(error_of(make_response(line, good.replace("successful", "unsuccessful:\nno"))), CommandFailed)
    assert isinstance(error_of(make_response(line, "Launching\n")), UnexpectedOutput)
    assert isinstance(error_of(make_response(line, "")), UnexpectedOutput)
    assert isinstance(error_of(make_response(line, good, 1)), CommandFailed)


def test_heal_launch_accepts_xml_response() -> None:
    assert isinstance(error_of(make_response("gluster --xml volume heal data", xml(ret=-1, text="no"))), CommandFailed)


def test_unanswered_prompt_is_a_failure() -> None:
    error = error_of(answer("volume-stop-prompt-no-script-mode"))
    assert "asked for confirmation and received none" in str(error)
    assert "--mode=script" in error.hint


def test_non_utf8_name_is_recognized() -> None:
    given = answer("heal-info-with-split-brain")
    assert failed_on_non_utf8(given)
    assert not failed_on_non_utf8(answer("heal-info-clean"))
    assert "not valid UTF-8" in str(error_of(given))


def test_unknown_commands_are_classified_by_output() -> None:
    assert parsed(make_response("gluster volume frobnicate data", "volume frobnicate: success\n"))
    assert isinstance(
        error_of(make_response("gluster volume frobnicate data", "volume frobnicate: failed: no\n")), CommandFailed
    )
    assert isinstance(error_of(make_response("gluster volume frobnicate data", "fine\n", 3)), CommandFailed)
    assert isinstance(error_of(make_response("gluster volume frobnicate data", "")), UnexpectedOutput)


def test_unknown_xml_elements_are_ignored() -> None:
    text = (FOLDER / "volume-info-arb.xml").read_text()
    newer = text.replace("<optCount>", "<brandNew><a>1</a></brandNew><optCount>").replace(
        "<transport>0</transport>", ""
    )
    (volume,) = parse_volumes(make_response(INFO, newer))
    assert volume.name == "arb"


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("<brickCount>3</brickCount>", "<brickCount>4</brickCount>"),
        ("<replicaCount>3</replicaCount>", "<replicaCount>2</replicaCount>"),
        ("<status>1</status>", "<status>9</status>"),
        ("<name>arb</name>", "<name/>"),
        ("<count>1</count>", "<count>2</count>"),
        ("node1:/bricks/d2/arb", "node1"),
    ],
)
def test_inconsistent_volume_info_is_rejected(old: str, new: str) -> None:
    text = (FOLDER / "volume-info-arb.xml").read_text()
    assert old in text
    assert isinstance(error_of(make_response(INFO, text.replace(old, new))), UnexpectedOutput)


def test_builders_use_cli_argument_order() -> None:
    created = commands.volume_create("data", ["n1:/a", "n2:/a", "n3:/a"], replica=3, arbiter=1, force=True)
    assert str(created) == (
        "gluster --mode=script --timeout=60 --xml volume create data replica 3 arbiter 1 n1:/a n2:/a n3:/a force"
    )
    dispersed = commands.volume_create("d", ["n1:/a"], disperse=4, redundancy=1, transport="tcp")
    assert dispersed.argv[4:] == (
        "volume",
        "create",
        "d",
        "disperse",
        "4",
        "redundancy",
        "1",
        "transport",
        "tcp",
        "n1:/a",
    )
    assert commands.volume_rebalance("d", "start", fix_layout=True).argv[4:] == (
        *("volume", "rebalance", "d", "fix-layout", "start"),
    )
    assert commands.volume_remove_brick("d", ["n1:/a"], "commit").argv[4:] == (
        *("volume", "remove-brick", "d", "n1:/a", "commit"),
    )


@pytest.mark.parametrize(
    ("command", "locked"),
    [
        (commands.volume_info(), False),
        (commands.pool_list(), False),
        (commands.volume_heal_info("v"), False),
        (commands.heal_indices(["/a"]), False),
        (commands.volume_status(), True),
        (commands.volume_heal_count("v"), True),
        (commands.volume_rebalance("v", "status"), True),
        (commands.volume_start("v"), True),
    ],
)
def test_locking_commands_are_marked(command: Command, locked: bool) -> None:
    assert (command.lock_name == "gluster") is locked


def test_own_timeout_slightly_exceeds_cli_timeout() -> None:
    for command in (commands.volume_info(), commands.volume_status(), commands.volume_stop("v")):
        inner = next(int(word.removeprefix("--timeout=")) for word in command.argv if word.startswith("--timeout="))
        assert command.timeout is not None
        assert inner < command.timeout < inner + 10


def test_paths_are_quoted_once() -> None:
    assert "'/a b;c'" in str(commands.heal_indices(["/a b;c"]))


def test_response_knows_whether_command_is_a_change() -> None:
    assert GlusterResponse(commands.volume_stop("v"), Result(0, "")).is_change
    assert not GlusterResponse(commands.volume_info(), Result(0, "")).is_change
    assert not GlusterResponse(commands.volume_rebalance("v", "status"), Result(0, "")).is_change


@pytest.mark.parametrize("name", ["info", "status", "statistics"])
@pytest.mark.parametrize(
    ("arguments", "is_change"),
    [
        ("volume stop {}", True),
        ("volume heal {}", True),
        ("volume quota {} enable", True),
        ("volume rebalance {} start", True),
        ("snapshot restore {}", True),
        ("volume heal {} info summary", False),
        ("volume bitrot {} scrub status", False),
        ("volume geo-replication {} host::copy config", False),
    ],
)
def test_name_is_not_taken_for_a_subcommand(name: str, arguments: str, is_change: bool) -> None:
    command = commands.gluster(*arguments.format(name).split())
    assert GlusterResponse(command, Result(0, "")).is_change is is_change


@pytest.mark.parametrize(("words", "expected"), [("snapshot create one d", True), ("volume start d", False)])
def test_failed_snapshot_commit_points_to_the_thin_pool(words: str, expected: bool) -> None:
    error = error_of(make_response(f"gluster {words}", "", 1, "Commit failed on node2. Please check log file."))
    assert ("thin-pool list" in error.hint) == expected
