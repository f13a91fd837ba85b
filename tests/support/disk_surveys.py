"""Disk surveys, parsed from output in the form that the nodes print."""

from nasclustergui.core.command import Result
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.read import parse_survey

TOOLS = "@tool mkfs.xfs\n@tool chattr\n"


def disk_output(name: str, *evidence: str, serial: str | None = None, wwn: str = "", size: int = 12 << 40) -> str:
    """Return the lines of one disk, which is blank unless there is `evidence`."""
    serial = f"ZC1{name.upper()}" if serial is None else serial
    facts = [f"serial {serial}", f"wwn {wwn}", "attachment boot/7", "model ST12000NM"]
    facts += [f"evidence {line}" for line in evidence or ["zeros"]]
    return f"@device /dev/{name} {size} 1\n" + "".join(f"@/dev/{name} {fact}\n" for fact in [*facts, "complete"])


def survey_of(*parts: str, node: str = "node1", tools: str = TOOLS) -> DiskSurvey:
    return parse_survey(Result(0, "\n".join((*parts, tools, "@mount /", "@end"))), node)
