"""Read what the plan for a new resource needs from a node."""

from typing import NamedTuple

from nasclustergui.core.job import Job
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.machines.block_devices.read import read_disk_survey
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.remote.node import Node


class CandidateNode(NamedTuple):
    """The disks and firewall of a node that may get the new resource.

    They are not read again when the plan is rebuilt, because the steps check each disk before they write to it.
    """

    survey: DiskSurvey
    firewall: FirewallFacts


def read_candidate(node: Node, job: Job) -> CandidateNode:
    return CandidateNode(read_disk_survey(node, job), read_firewall(node, job))
