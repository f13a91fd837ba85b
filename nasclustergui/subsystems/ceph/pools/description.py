"""Explain where a pool's data is placed, for the details of the Pools tab and `ceph pool show`."""

from typing import Any

from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.subsystems.ceph import placement
from nasclustergui.subsystems.ceph.crush_mapping import MappingRange, failure_domain, mapping_range
from nasclustergui.subsystems.ceph.crush_rule import CrushBlock, CrushRule
from nasclustergui.subsystems.ceph.model import CephState, Pool
from nasclustergui.subsystems.ceph.pools.gateway_roles import contents_text
from nasclustergui.subsystems.ceph.pools.groups import PoolGroup
from nasclustergui.subsystems.ceph.summary import Figure
from nasclustergui.ui.theme.states import DisplayState


def failure_domain_of(state: CephState, pool: Pool) -> str | None:
    rule = state.rule_of(pool)
    return (failure_domain(rule) or None) if rule else None


def _current_range(state: CephState, pool: Pool) -> MappingRange | None:
    rule = state.rule_of(pool)
    out_osds = frozenset(osd.id for osd in state.osds if not osd.is_in)
    return mapping_range(rule, pool.size, out_osds) if rule else None


def pool_figures(state: CephState, pool: Pool) -> list[Figure]:
    figures = [Figure(_("Contents"), _contents(state, pool)), Figure(_("Redundancy"), _redundancy_text(pool))]
    if rule := state.rule_of(pool):
        figures += [
            Figure(_("Failure domain"), _failure_domain_text(rule)),
            Figure(_("CRUSH rule"), f"{rule.name}: {_steps_text(rule, pool)}"),
            _placement_figure(state, pool),
            Figure(_("Next step"), placement.shortfall_advice(state, pool)),
        ]
    else:
        figures.append(Figure(_("CRUSH rule"), _("Unknown")))
    return [figure for figure in figures if figure.value]


def group_figures(group: PoolGroup) -> list[Figure]:
    text = _("Pools share their free space, so this is the least that is available in: {pools}.")
    return [
        Figure(_("Pools"), summarize_names(pool.name for pool in group.pools)),
        Figure(_("Available"), text.format(pools=summarize_names(pool.name for pool in group.data_pools))),
    ]


def placement_json(state: CephState, pool: Pool) -> dict[str, Any]:
    rule = state.rule_of(pool)
    found = _current_range(state, pool)
    blocks = [
        {
            "root": block.root,
            "device_class": block.device_class or None,
            "choose": [{"type": choice.bucket_type, "count": choice.count_for(pool.size)} for choice in block.choices],
        }
        for block in (rule.blocks if rule else ())
    ]
    return {
        "failure_domain": failure_domain_of(state, pool),
        "crush_steps": blocks or None,
        "crush_rule_satisfiable": None if found is None else found.fewest >= pool.size,
    }


def _contents(state: CephState, pool: Pool) -> str:
    for file_system in state.file_systems:
        if pool.id in file_system.pool_ids:
            is_metadata = pool.id == file_system.pool_ids[0]
            text = _("Metadata of the file system {name}") if is_metadata else _("Data of the file system {name}")
            return text.format(name=file_system.name)
    return contents_text(pool)


def _redundancy_text(pool: Pool) -> str:
    if pool.is_erasure_coded:
        text = _("Data chunks: {k}, coding chunks: {m}. I/O needs {min_size} of them.")
        return text.format(k=pool.data_chunks, m=pool.size - pool.data_chunks, min_size=pool.min_size)
    return _("Replicas: {size}. I/O needs {min_size} of them.").format(size=pool.size, min_size=pool.min_size)


def _failure_domain_text(rule: CrushRule) -> str:
    bucket_type = failure_domain(rule)
    if bucket_type == "osd":
        return _("osd: one host can hold several replicas or chunks of an object.")
    if bucket_type:
        return _("{type}: each holds at most one replica or chunk of an object.").format(type=bucket_type)
    if rule.blocks:
        return _("Not uniform: the parts of the rule choose independently, and may choose the same host.")
    return _("Unknown")


def _steps_text(rule: CrushRule, pool: Pool) -> str:
    return join_sentences(*(_block_text(block, pool) for block in rule.blocks)) or rule.root


def _block_text(block: CrushBlock, pool: Pool) -> str:
    choices = [f"{choice.count_for(pool.size)} × {choice.bucket_type}" for choice in block.choices] or ["1 × osd"]
    steps = choices[0]
    for choice in choices[1:]:
        steps = _("{steps}, and in each {choice}").format(steps=steps, choice=choice)
    if block.device_class:
        text = _("In {root}, choose {steps}, using only OSDs of class {device_class}.")
    else:
        text = _("In {root}, choose {steps}.")
    return text.format(root=block.root, steps=steps, device_class=block.device_class)


def _placement_figure(state: CephState, pool: Pool) -> Figure:
    name = _("Placement")
    found = _current_range(state, pool)
    if found is None:
        return Figure(name, _("Not checked for this rule."))
    if found.fewest >= pool.size:
        return Figure(name, _("The rule finds enough OSDs for each placement group."))
    if found.fewest == found.most:
        text = _("The rule finds {fewest} of {size} OSDs for each placement group.")
    else:
        text = _("The rule finds {fewest} to {most} of {size} OSDs, depending on the placement group.")
    text = text.format(fewest=found.fewest, most=found.most, size=pool.size)
    severity = DisplayState.CRITICAL if placement.is_blocked_by_rule(state, pool) else DisplayState.WARNING
    return Figure(name, join_sentences(text, placement.shortage_text(found, pool)), severity)
