"""The Hardware tab: firmware data, CPU, memory and temperatures."""

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.nodes.machine.status_text import machine_type_text
from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.units import DASH, NBSP, format_count, format_decimal, format_size
from nasclustergui.machines.details.model import Hardware, MachineDetails, MachineFacts, Sensor
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.widgets.facts import Fact, FactCard
from nasclustergui.ui.widgets.parts import row, stretched

TEMPERATURE_MARGIN = 5.0  # °C below a sensor's critical value at which it is highlighted


class HardwareView(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.machine = FactCard(_("Machine"))
        self.processor_card = FactCard(_("CPU and memory"))
        self.temperature_card = FactCard(_("Temperatures"))
        self.setLayout(
            row(
                stretched(self.machine),
                stretched(self.processor_card),
                stretched(self.temperature_card),
                gap=12,
                margins=(12, 12, 12, 4),
            )
        )

    def show_reading(
        self, _state: ClusterState, node: NodeState, _reading: MachineDetails, facts: MachineFacts
    ) -> None:
        self.machine.show_facts(machine_facts(facts.hardware), stale=not node.online)
        self.processor_card.show_facts(processor_facts(facts.hardware), stale=not node.online)
        self.temperature_card.show_facts(temperature_facts(facts.hardware), stale=not node.online)


def machine_facts(hardware: Hardware) -> list[Fact]:
    return [
        Fact(_("Type"), machine_type_text(hardware)),
        Fact(_("Vendor"), hardware.vendor),
        Fact(_("Model"), hardware.product),
        Fact(_("Serial number"), hardware.serial),
        Fact(_("Mainboard"), hardware.board),
        Fact(_("Firmware"), " · ".join(filter(None, (hardware.bios, hardware.bios_date)))),
    ]


def processor_facts(hardware: Hardware) -> list[Fact]:
    """Return the CPU and memory facts. Uncorrected memory errors are critical."""
    corrected = hardware.ecc_corrected
    uncorrected = hardware.ecc_uncorrected
    ecc = _("No counters (no ECC memory, or its driver is not loaded)")
    state = ""
    if corrected is not None and uncorrected is not None:
        ecc = _("{corrected} corrected, {uncorrected} uncorrected")
        ecc = ecc.format(corrected=format_count(corrected), uncorrected=format_count(uncorrected))
        if uncorrected:
            state = "critical"
        elif corrected:
            state = "warn"
    return [
        Fact(_("CPU model"), hardware.cpu),
        Fact(_("Sockets"), _count_text(hardware.sockets)),
        Fact(_("Cores"), _cores_text(hardware)),
        Fact(_("Memory"), format_size(hardware.memory)),
        Fact(_("Swap"), pgettext("swap", "None") if hardware.swap == 0 else format_size(hardware.swap)),
        Fact(_("Memory errors"), ecc if hardware.cpu else DASH, state),
    ]


def _count_text(n: int | None) -> str:
    return DASH if n is None else format_count(n)


def _cores_text(hardware: Hardware) -> str:
    if hardware.cores is None or hardware.threads is None:
        return _count_text(hardware.cores or hardware.threads)
    text = ngettext("{cores}, {n} thread", "{cores}, {n} threads", hardware.threads)
    return text.format(cores=format_count(hardware.cores), n=format_count(hardware.threads))


def temperature_facts(hardware: Hardware) -> list[Fact]:
    """Return the temperatures, hottest first."""
    sensors = sorted(hardware.sensors, key=lambda sensor: -sensor.celsius)
    if not sensors:
        return [Fact(_("Sensors"), _("None available") if hardware.cpu else DASH)]
    return [_sensor_fact(sensor) for sensor in sensors[:24]]


def _sensor_fact(sensor: Sensor) -> Fact:
    text = format_decimal(sensor.celsius, 0) + NBSP + "°C"
    hot = sensor.critical_celsius is not None and sensor.celsius >= sensor.critical_celsius - TEMPERATURE_MARGIN
    if sensor.critical_celsius is not None:
        text = _("{current} (limit {limit})").format(
            current=text, limit=format_decimal(sensor.critical_celsius, 0) + NBSP + "°C"
        )
    return Fact(" ".join(part for part in (sensor.chip, sensor.label) if part), text, "critical" if hot else "")
