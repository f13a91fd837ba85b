"""Example plans that update and remove node programs."""

from collections.abc import Iterator

from nasclustergui.cluster.programs.plans import plan_remove_program, plan_update_programs
from nasclustergui.core.plan import Plan
from nasclustergui.machines.programs.catalog import BACKEND_SYNC_AGENT
from nasclustergui.machines.programs.model import InstalledProgram, ProgramInventory


def examples() -> Iterator[Plan]:
    files = tuple(BACKEND_SYNC_AGENT.files())
    services = ("nascluster-follow@web.service",)
    installed = InstalledProgram(BACKEND_SYNC_AGENT, "node1", 1, files, running_services=services, is_in_use=False)
    inventory = ProgramInventory((installed,), errors={})
    yield plan_update_programs(inventory, None, "lab")
    yield plan_remove_program(inventory, "follow", "node1", "lab")
