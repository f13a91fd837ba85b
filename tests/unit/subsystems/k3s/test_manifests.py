"""Reading manifests, and showing them without secrets."""

import json

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.script import to_script
from nasclustergui.remote.kubernetes.client import ApiError
from nasclustergui.subsystems.k3s.manifests.diff import yaml_diff
from nasclustergui.subsystems.k3s.manifests.model import InvalidManifests, ManifestFile
from nasclustergui.subsystems.k3s.manifests.parse import MAX_OBJECTS, MAX_TOTAL_MANIFEST_BYTES, parse_manifests
from nasclustergui.subsystems.k3s.manifests.rejections import problems_of
from tests.plans.add_service import PROFILE
from tests.plans.k3s import creation_plan
from tests.support.manifest_forms import FORMS, SCALARS, config_map

SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData:\n  dsn: walrus\n"
ALIAS_BOMB = "a0: &a0 x\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}]\n" for n in range(30))
REFUSALS = {
    "comments": ("# nothing\n---\n", ":1: There are no objects"),
    "compose": (config_map("a") + "---\nservices: {}\n", ":6: This is not a Kubernetes object"),
    "key twice": (config_map("a", "  x: a\n  x: b\n"), ":7: The key “x” appears twice"),
    "tab": (config_map("a", "\tx: a\n"), ":6: The line contains a tab"),
    "helm": (config_map("{{ .Release.Name }}"), ":4: This looks like a template"),
    "generateName": (config_map("a").replace("name", "generateName"), ":3: The object needs metadata.name"),
    "slash": (config_map("a/b"), ":4: The value of “name” is not valid"),
    "number as name": (config_map("2026"), ":4: The value of “name” must be text"),
    "number in secret": (SECRET.replace("walrus", "4711"), ":5: The value of “dsn” must be text"),
    "late merge": (config_map("a", "  x: a\n  <<: {x: b}\n"), ":7: Make “<<” the first key"),
    "infinity": (config_map("a", "  x: .inf\n"), ":1: The object contains an invalid number"),
    "latin-1": (config_map("a", "  x: Köln\n").encode("latin-1"), ":6: The file is not encoded in UTF-8"),
    "broken JSON": ('{\n"a": "x"\n"b": 2}', ":3: Invalid YAML"),
    "deep YAML": ("[" * 100_000, "nested too deeply"),
    "deep JSON": ('{"a":' * 10_000, "more than 50 levels"),
    "aliases": (ALIAS_BOMB, "more than 100,000 values"),
    "size": (b"#" * (MAX_TOTAL_MANIFEST_BYTES + 1), "larger than 8"),
    "count": (f"{config_map('a')}---\n" * (MAX_OBJECTS + 1), ":2501: At most 500"),
}


def parse(content: str | bytes):
    return parse_manifests([ManifestFile("app.yaml", content.encode() if isinstance(content, str) else content)])


@pytest.mark.parametrize(("text", "expected"), SCALARS.items())
def test_unquoted_values_are_read_as_by_kubectl(text, expected):
    value = parse(config_map("a", f"  x: {text}\n"))[0].body["data"]["x"]
    assert (value, type(value)) == (expected, type(expected))


def test_export_loses_its_identity_and_its_carriage_returns():
    (manifest,) = parse(FORMS["export-bom-crlf.yaml"])
    assert manifest.body["metadata"] == {"name": "exported"}
    assert manifest.body["data"] == {"script": "mount /srv\nsync\n"}


@pytest.mark.parametrize("case", REFUSALS)
def test_refusals_name_file_and_line(case):
    content, message = REFUSALS[case]
    with pytest.raises(InvalidManifests, match=r"^app\.yaml:\d+: ") as refusal:
        parse(content)
    assert message in str(refusal.value)


@settings(derandomize=True, max_examples=300, deadline=None)
@given(
    st.sampled_from(list(FORMS.values())),
    st.integers(0, 150),
    st.integers(0, 12),
    st.text('{}[]:-&*!"\n 1~\0', max_size=4),
)
def test_damaged_files_are_read_or_refused(content, start, length, inserted):
    try:
        places = [
            each.problem_at("") for each in parse(content[:start] + inserted.encode() + content[start + length :])
        ]
    except InvalidManifests as error:
        places = error.problems
    assert min(place.line for place in places) >= 1


@pytest.mark.parametrize(
    "text",
    [
        SECRET,
        config_map("a", "  password: walrus\n"),
        config_map("a", "  app.ini: |\n    user = me\n    password = walrus\n"),
        config_map("a", "  kubeconfig: |\n    client-key-data: LS0tLS1CRUdJTiBFQyBQUklWQVRFwalrus\n"),
        config_map("a", f"  join: K10{'0' * 64}::server:walrus\n"),
        config_map("a") + "env: [{value: walrus, name: DB_PASSWORD}]",
        config_map("a") + "args: [--token, walrus]",
    ],
)
def test_secret_values_are_marked_as_changed_but_never_shown(text):
    old, new = (parse(version)[0].body for version in (text, text.replace("walrus", "walrus2")))
    plan = creation_plan(text)
    shown = "\n".join((*yaml_diff("a", old, new).diff(), plan.steps[0].command_text, repr(plan)))
    assert "(changed)" in shown
    assert "walrus" not in shown
    assert "d2FscnVz" not in shown
    with pytest.raises(InvalidInput, match="cannot be written to a script"):
        to_script(plan, PROFILE)


def test_manifest_without_secrets_is_exported():
    assert "OFFICE" in to_script(creation_plan(config_map("a", "  workgroup: OFFICE\n")), PROFILE)


def test_secret_that_a_webhook_quotes_is_hidden():
    message = "denied: walrus (d2FscnVz) is too short"
    error = ApiError("node1", "PATCH", 400, message)
    error.body = json.dumps({"message": message}).encode()
    assert list(map(str, problems_of(error, parse(SECRET)[0]))) == ["app.yaml:1: denied: *** (***) is too short"]
