"""The window and the nodes' collector judge the status of a UPS alike."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from nasclustergui.cluster.power.ups.report import ups_summaries
from nasclustergui.machines.ups import UpsReading
from tests.recorded.power_states import monitoring
from tests.support.node_scripts import node_script


@pytest.mark.parametrize(
    ("status", "charge", "faults"),
    [
        ("OL DISCHRG", 40, ["discharging"]),
        ("OL DISCHRG", None, ["discharging"]),
        ("OL DISCHRG", 98, []),
        ("OL DISCHRG LB", 98, ["discharging", "low"]),
        ("DISCHRG", 100, ["discharging"]),
        ("OL OB", 100, ["battery"]),
        ("CAL OL DISCHRG", 40, ["calibrating"]),
        ("CAL OB", 40, ["calibrating"]),
        ("CAL OB LB", 5, ["battery", "low"]),
        ("FSD OL LB", 5, ["forced", "low"]),
        ("CHRG", 40, ["source"]),
        ("OL CHRG BOOST", 40, []),
        ("WAIT", None, ["stale"]),
    ],
)
def test_status(status: str, charge: int | None, faults: list[str], monkeypatch: pytest.MonkeyPatch) -> None:
    assert UpsReading("ups", tuple(status.split()), charge_percent=charge).faults == faults
    pytest.importorskip("fcntl")
    output = f"ups.status: {status}\n" + ("" if charge is None else f"battery.charge: {charge}\n")
    with node_script("monitoring", "ups") as collector:
        monkeypatch.setattr(collector, "run_command", lambda *_argv, **_options: SimpleNamespace(text=output))
        assert collector.read_faults("ups") == faults


def test_discharging_ups_is_not_said_to_be_on_mains_power() -> None:
    assert "On mains power" not in ups_summaries({"node1": monitoring("OL DISCHRG")})[0]


def test_collector_reads_only_the_upses_that_power_the_node(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    pytest.importorskip("fcntl")
    config = tmp_path / "upsmon.conf"
    config.write_text('# MONITOR old 1 u p\nMONITOR "a@nut" 1 u p slave\nMONITOR b@nut 0 u p slave\n')
    with node_script("monitoring", "ups") as collector:
        monkeypatch.setattr(collector, "CONFIG_FILE", config)
        assert collector.monitored_addresses() == {"a@nut"}
