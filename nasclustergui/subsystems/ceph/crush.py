"""Work out from the CRUSH map which OSDs each rule can choose."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from nasclustergui.subsystems.ceph.crush_rule import ChoiceMode, CrushBlock, CrushChoice, CrushPath, CrushRule


def parse_rules(rules: Sequence[Any], tree: Sequence[Any]) -> dict[int, CrushRule]:
    """Return the rules by ID, from `osd crush rule dump` and the nodes of `osd tree`."""
    items = {item["id"]: item for item in tree}
    return {rule["rule_id"]: _parse_rule(rule, items) for rule in rules}


def _parse_rule(rule: Any, items: Mapping[int, Any]) -> CrushRule:
    osd_type = next((item["type"] for item in items.values() if item["id"] >= 0), "osd")
    choices_by_root: list[tuple[str, list[CrushChoice]]] = []
    for step in rule["steps"]:
        if step["op"] == "take":
            choices_by_root.append((step["item_name"], []))
        elif step["op"].startswith("choose") and choices_by_root:
            choices_by_root[-1][1].append(_parse_choice(step, osd_type))
    blocks = tuple(_parse_block(root, choices, items) for root, choices in choices_by_root)
    choices = [choice for block in blocks for choice in block.choices]
    is_simple = len(blocks) == len(choices) == 1 and choices[0].count == 0
    if is_simple:
        domains = [path.osd_ids for path in blocks[0].paths]
    else:
        domains = [frozenset(osd_id for path in block.paths for osd_id in path.osd_ids) for block in blocks]
    return CrushRule(
        name=rule["rule_name"],
        root=", ".join(root for root, _choices in choices_by_root),
        failure_domain=choices[0].bucket_type if is_simple else "",
        domains=tuple(filter(None, domains)),
        blocks=blocks,
    )


def _parse_choice(step: Any, osd_type: str) -> CrushChoice:
    operation = step["op"]
    return CrushChoice(
        bucket_type=step["type"],
        count=int(step["num"]),
        mode=next((mode for mode in ChoiceMode if operation.endswith(mode)), ChoiceMode.MSR),
        reaches_osds=operation.startswith("chooseleaf")
        or step["type"] == osd_type
        or operation.endswith(ChoiceMode.MSR),
    )


def _parse_block(root: str, choices: Sequence[CrushChoice], items: Mapping[int, Any]) -> CrushBlock:
    bucket_name, _tilde, device_class = root.partition("~")

    def paths_below(bucket: Any, names: tuple[str, ...]) -> Iterator[CrushPath]:
        osd_ids = _weighted_osd_ids(bucket, device_class, items)
        if not osd_ids:
            return
        if len(names) == len(choices):
            emits_osds = choices[-1].reaches_osds if choices else bucket["id"] >= 0
            yield CrushPath(names, osd_ids if emits_osds else frozenset())
            return
        bucket_type = choices[len(names)].bucket_type
        candidates = (item for item in _subtree(bucket, items) if item["type"] == bucket_type and item is not bucket)
        paths = [path for item in candidates for path in paths_below(item, (*names, item["name"]))]
        yield from paths or [CrushPath(names)]

    tops = (item for item in items.values() if item["name"] == bucket_name)
    paths = tuple(path for top in tops for path in paths_below(top, ()))
    return CrushBlock(bucket_name, device_class, choices=tuple(choices), paths=paths)


def _subtree(item: Any, items: Mapping[int, Any]) -> Iterator[Any]:
    yield item
    for child in item.get("children", ()):
        if child in items:
            yield from _subtree(items[child], items)


def _weighted_osd_ids(bucket: Any, device_class: str, items: Mapping[int, Any]) -> frozenset[int]:
    osds = (item for item in _subtree(bucket, items) if item["id"] >= 0 and item["crush_weight"] > 0)
    return frozenset(osd["id"] for osd in osds if device_class in ("", osd.get("device_class")))
