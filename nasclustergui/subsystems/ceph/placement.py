"""Pools whose CRUSH rule cannot place all copies, or not apart. Ceph reports some of these as healthy."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.subsystems.ceph.availability import inactive_pg_count, usable_domain_count
from nasclustergui.subsystems.ceph.crush_mapping import MappingRange, mapping_range
from nasclustergui.subsystems.ceph.crush_rule import CrushRule
from nasclustergui.subsystems.ceph.model import CephState, Pool

MAX_SHORTAGES = 3


def _stepwise_range(state: CephState, pool: Pool) -> MappingRange | None:
    """Return what a rule with several steps finds. OSDs that are down count, as they are reported elsewhere."""
    rule = state.rule_of(pool)
    if rule is None or rule.failure_domain:
        return None
    return mapping_range(rule, pool.size, frozenset(osd.id for osd in state.osds if osd.is_up and not osd.is_in))


def has_shortfall(state: CephState, pool: Pool) -> bool:
    """Return whether the pool's rule finds too few failure domains, even with all OSDs up."""
    rule = state.rule_of(pool)
    if rule is None:
        return False
    found = _stepwise_range(state, pool)
    if found is None:
        required = pool.size if rule.failure_domain else 1
        return (usable_domain_count(state, pool) or 0) < required
    # Where it depends on the buckets that CRUSH chooses, a pool with few placement groups can be lucky.
    placement = state.placement_groups_of(pool)
    is_affected = any(len(groups.acting) < pool.size or "remapped" in groups.states for groups in placement)
    return found.most < pool.size or (found.fewest < pool.size and is_affected)


def is_blocked_by_rule(state: CephState, pool: Pool) -> bool:
    count = usable_domain_count(state, pool) or 0
    found = _stepwise_range(state, pool) or MappingRange(fewest=count, most=count)
    is_inactive = not found.most or bool(inactive_pg_count(state, pool))
    return has_shortfall(state, pool) and found.fewest < pool.min_size and is_inactive


def shortage_text(found: MappingRange, pool: Pool) -> str:
    """Explain at which steps a rule finds too little."""
    if not found.shortages:
        text = _("The rule's steps ask for only {found} of the {size} OSDs.")
        return text.format(found=found.most, size=pool.size)
    sentences = []
    for shortage in found.shortages[:MAX_SHORTAGES]:
        if shortage.device_class:
            text = _("In {bucket}, the rule asks for {wanted} × {type} of class {device_class} and finds {found}.")
        else:
            text = _("In {bucket}, the rule asks for {wanted} × {type} and finds {found}.")
        sentences.append(text.format(type=shortage.bucket_type, **shortage._asdict()))
    return join_sentences(*sentences)


def shortfall_advice(state: CephState, pool: Pool) -> str:
    """Return how to give the pool's rule enough OSDs, or "" if it has them."""
    rule = state.rule_of(pool)
    if rule is None or not has_shortfall(state, pool):
        return ""
    found = _stepwise_range(state, pool)
    if found is not None and not found.shortages:
        return _("Give the pool a CRUSH rule that chooses {size} OSDs.").format(size=pool.size)
    out = {osd.id for osd in state.osds if osd.is_up and not osd.is_in}
    domains = [path.osd_ids for block in rule.blocks for path in block.paths] or rule.domains
    if unused := [f"osd.{osd_id}" for domain in domains if domain <= out for osd_id in sorted(domain)]:
        return _("Mark {osds} in again, or add OSDs elsewhere.").format(osds=summarize_names(unused))
    if weightless := _weightless_osds(state):
        return _("Give {osds} a CRUSH weight, or add OSDs elsewhere.").format(osds=weightless)
    bucket, _tilde, device_class = rule.root.partition("~")
    if found is not None:
        bucket = found.shortages[-1].bucket
        device_class = found.shortages[-1].device_class
    if device_class:
        text = _("Add OSDs of the class {device_class} below {bucket}, or give the pool another rule.")
    else:
        text = _("Add OSDs below {bucket}, or give the pool another rule.")
    return text.format(bucket=bucket, device_class=device_class)


def _weightless_osds(state: CephState) -> str:
    return summarize_names(osd.name for osd in state.osds if osd.is_up and osd.is_in and not osd.crush_weight)


def rule_problems(state: CephState) -> Iterator[Problem]:
    for rule in state.crush_rules:
        if pools := [pool for pool in state.pools if pool.crush_rule == rule.name and has_shortfall(state, pool)]:
            yield _rule_problem(state, rule, pools)
        elif pools := [pool for pool in state.pools if pool.crush_rule == rule.name and single_hosts(state, pool)]:
            yield _single_host_problem(state, rule, pools)


def single_hosts(state: CephState, pool: Pool) -> list[str]:
    """Return the hosts that hold all copies of one of the pool's placement groups, although there are other hosts."""
    host_of = {osd.id: osd.node or osd.host for osd in state.osds if osd.is_in}
    if pool.size < 2 or len(set(host_of.values())) < 2:
        return []
    clean = (groups for groups in state.placement_groups_of(pool) if groups.is_clean and len(groups.acting) > 1)
    host_sets = ({host_of.get(osd_id, "") for osd_id in groups.acting} for groups in clean)
    return sorted({host for hosts in host_sets if len(hosts) == 1 for host in hosts} - {""})


def spread_advice() -> str:
    return _("Give the pool a CRUSH rule that places each copy on another host.")


def _single_host_problem(state: CephState, rule: CrushRule, pools: list[Pool]) -> Problem:
    """A rule with the failure domain "osd" says what it does. One with several steps can do so by accident."""
    hosts = summarize_names(sorted({host for pool in pools for host in single_hosts(state, pool)}))
    text = _("Some objects of {pools} are only on {hosts}, and are unavailable while that host is down.")
    return Problem(
        key=f"ceph/rule/{rule.name}/single-host",
        severity=Severity.INFO if rule.failure_domain else Severity.WARN,
        title=_("CRUSH rule {rule} places all copies on one host").format(rule=rule.name),
        text=text.format(pools=summarize_names(pool.name for pool in pools), hosts=hosts),
        advice=(spread_advice(),),
        action=Action("ceph.pools", subject=pools[0].name, label=_("Show details")),
        subject=pools[0].name,
    )


def rule_problem_key(rule_name: str) -> str:
    return f"ceph/rule/{rule_name}/shortfall"


def _rule_problem(state: CephState, rule: CrushRule, pools: list[Pool]) -> Problem:
    pools = sorted(pools, key=lambda pool: (not is_blocked_by_rule(state, pool), pool.is_internal, -pool.size))
    worst = pools[0]
    found = usable_domain_count(state, worst)
    if stepwise := _stepwise_range(state, worst):
        found = stepwise.fewest
    if stepwise and stepwise.fewest < stepwise.most:
        title = _("CRUSH rule {rule} finds too few OSDs for some placement groups of pool {pool}")
    elif not found:
        title = _("CRUSH rule {rule} finds no OSD for pool {pool}")
    elif stepwise:
        title = _("CRUSH rule {rule} finds {found} of the {size} OSDs that pool {pool} needs")
    elif rule.failure_domain == "host":
        title = _("CRUSH rule {rule} finds {found} of the {size} hosts that pool {pool} needs")
    else:
        title = _("CRUSH rule {rule} finds {found} of the {size} failure domains ({type}) that pool {pool} needs")
    blocked = [pool for pool in pools if is_blocked_by_rule(state, pool)]
    if blocked:
        text = _("Clients can neither read nor write: {pools}.")
    else:
        text = _("Ceph cannot place all copies, so placement groups stay undersized or remapped: {pools}.")
    weightless = _weightless_osds(state)
    cause = _("The CRUSH weight of {osds} is 0.").format(osds=weightless) if weightless else ""
    if stepwise:
        cause = join_sentences(shortage_text(stepwise, worst), cause)
    return Problem(
        key=rule_problem_key(rule.name),
        severity=Severity.CRITICAL if blocked else Severity.WARN,
        title=title.format(rule=rule.name, found=found, size=worst.size, type=rule.failure_domain, pool=worst.name),
        text=join_sentences(text.format(pools=summarize_names(pool.name for pool in blocked or pools)), cause),
        advice=(shortfall_advice(state, worst),),
        action=Action("ceph.pools", subject=worst.name, label=_("Show details")),
        subject=worst.name,
        urgency=Urgency.SERVICE_OUTAGE if blocked else Urgency.CAUSES_OTHER_PROBLEMS,
    )
