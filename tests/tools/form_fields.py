"""Collect the labels of each form's fields in resources/form_fields.json, so that Ctrl+K need not build the forms."""

import ast
import json
from collections.abc import Iterator
from pathlib import Path

from nasclustergui.core.actions import FORM_FIELDS_FILE
from nasclustergui.core.resources import bundled_path

ROOT = Path(__file__).resolve().parents[2]
FIELD_FACTORIES = {"add_field", "Field", "QCheckBox", "QRadioButton"}


def _called_name(call: ast.Call) -> str:
    return ast.unparse(call.func).rpartition(".")[2]


def _own_labels(definition: ast.ClassDef) -> Iterator[str]:
    for call in ast.walk(definition):
        if isinstance(call, ast.Call) and _called_name(call) in FIELD_FACTORIES:
            for argument in call.args[:2]:
                match argument:
                    case ast.Call(func=ast.Name("_"), args=[ast.Constant(label)]):
                        yield label


def collect_fields() -> dict[str, list[str]]:
    """Return the labels by "module:Class", with those of its base classes and of the parts that it creates."""
    labels: dict[str, list[str]] = {}
    parts: dict[str, list[str]] = {}
    for file in sorted((ROOT / "nasclustergui").rglob("*.py")):
        module = ".".join(file.relative_to(ROOT).with_suffix("").parts).removesuffix(".__init__")
        if "dialog" not in module:
            continue
        body = ast.parse(file.read_text("utf-8")).body
        origins = {name.name: node.module for node in body if isinstance(node, ast.ImportFrom) for name in node.names}
        for definition in (node for node in body if isinstance(node, ast.ClassDef)):
            created = (_called_name(call) for call in ast.walk(definition) if isinstance(call, ast.Call))
            names = [ast.unparse(base).partition("[")[0] for base in definition.bases]
            names += (name for name in created if not name.endswith("Dialog"))
            key = f"{module}:{definition.name}"
            labels[key] = list(_own_labels(definition))
            parts[key] = [f"{origins.get(name, module)}:{name}" for name in names if name != definition.name]

    def all_labels(key: str) -> set[str]:
        return set(labels.get(key, ())).union(*map(all_labels, parts.get(key, ())))

    return {key: sorted(found) for key in labels if ":_" not in key and (found := all_labels(key))}


def main() -> None:
    lines = (f"{json.dumps(key)}: {json.dumps(labels, ensure_ascii=False)}" for key, labels in collect_fields().items())
    bundled_path(FORM_FIELDS_FILE).write_text("{\n" + ",\n".join(lines) + "\n}\n", encoding="utf-8", newline="\n")


if __name__ == "__main__":
    main()
