"""Show objects without their secret values."""

import re
from typing import Any

import yaml

from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_arguments, mask_secret_patterns
from nasclustergui.subsystems.k3s.model import Kind

JsonObject = dict[str, Any]

# kubectl, K3s and kapp keep a copy of the applied object in these.
_COPY_ANNOTATIONS = (
    "kubectl.kubernetes.io/last-applied-configuration",
    "objectset.rio.cattle.io/applied",
    "kapp.k14s.io/original",
)
# A private key in Base64, as in a kubeconfig: "-----BEGIN " unless "CERTIF…" follows. And a token of K3s.
_ENCODED_SECRET = re.compile(r"LS0tLS1CRUdJTi(?!BDRVJUSUZ)[\w+/=]*+(?:\s++[\w+/=]{16,}+)*+|\bK10[0-9a-f]{64}::\S+")


class _BlockDumper(yaml.CSafeDumper):
    def represent_scalar(self, tag: str, value: Any, style: str | None = None) -> yaml.ScalarNode:
        return super().represent_scalar(tag, value, "|" if "\n" in value else style)


def format_yaml(body: JsonObject) -> str:
    return yaml.dump(body, Dumper=_BlockDumper, allow_unicode=True, width=2**30)


def redact(body: JsonObject) -> JsonObject:
    """Prepare an object for display: without secret values and, as in kubectl, without its managed fields."""
    metadata = {name: value for name, value in body["metadata"].items() if name != "managedFields"}
    return mask_secret_values({**body, "metadata": metadata})


def mask_secret_values(body: JsonObject) -> JsonObject:
    """Hide the values of a secret, binary data, and whatever looks like a password or key in other objects."""
    hidden: JsonObject = _mask(body)
    sections = [hidden.get("binaryData")]
    if body.get("kind") == Kind.SECRET:  # Some tools keep a copy of it in an annotation.
        sections += [hidden.get("data"), hidden["metadata"].get("annotations")]
    for section in sections:
        if isinstance(section, dict):
            section.update(dict.fromkeys(section, SECRET_MASK))
    return hidden


def _mask(value: Any, name: str = "") -> Any:
    if isinstance(value, dict):
        # The name of an environment variable is beside its value.
        return {key: _mask(item, str(value.get("name")) if key == "value" else key) for key, item in value.items()}
    if isinstance(value, list):
        is_command = name in ("command", "args") and all(isinstance(item, str) for item in value)
        return list(mask_arguments(value)) if is_command else [_mask(item) for item in value]
    if isinstance(value, str):
        is_secret = name in _COPY_ANNOTATIONS or (is_secret_name(name) and name != "topologyKey")
        return SECRET_MASK if is_secret else mask_secret_patterns(_ENCODED_SECRET.sub(SECRET_MASK, value))
    return value
