"""`.env` and env_file. The expected values are those of `docker compose config` and `docker stack config`."""

import random
from contextlib import suppress

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.subsystems.docker.compose.env_files import EnvFileError, parse_dotenv
from nasclustergui.subsystems.docker.compose.limits import MAX_FILE_BYTES, ExpansionBudget
from tests.support.stack_states import one_service, read_stack


def parsed(text: str) -> dict[str, str]:
    return {name: each.value for name, each in parse_dotenv(text, {"OUT": "o"}, ExpansionBudget()).items()}


def environment(settings: str, files: dict[str, bytes], **variables: str) -> tuple[str, ...]:
    return read_stack(one_service(settings), files=files, variables=variables).services[0]["env"]


@pytest.mark.parametrize(
    ("text", "value"),
    [
        ("ROOT=/tank\nA=${ROOT}/x/$ROOT", "/tank/x//tank"),
        ('A="blue" # or "green"', "blue"),
        (r'A="a\nb\tc\\d\$e\"\0101\q"', 'a\nb\tc\\d$e"A\\q'),
        (r"A='it\'s \n $OUT $$'", "it's \\n $OUT $$"),
        (r'A="ends with \\" # comment', "ends with \\"),
        ("A=5$$ and 6$ and $1", "5$ and 6$ and $1"),
        ('A="one\n# two\n"\nB=3', "one\n# two\n"),
        ("A='one\ntwo'", "one\ntwo"),
        ("A=x#y #z", "x#y"),
        ("  export\tA = spaced out  \r\n", "spaced out"),
        ("A: yaml style", "yaml style"),
        ("A=first\nA=$A second", "first second"),
        ("A=${N:-${M:-deep}}}", "deep}"),
        ("A=${OUT:+yes $OUT}${N+no}", "yes o"),
        ("E=\nA=${E-unset}|${E:-empty}|${E+set}|${E:+full}", "|empty|set|"),
        ("A=$OUT-data", "o-data"),
        ("A=${OUT:-${N:?never asked}}", "o"),
        ("OUT=mine\nA=$OUT", "o"),
        ("A=form\ffeed\u2028line", "form\ffeed\u2028line"),
        ("NOT_SET\nA=", ""),
    ],
)
def test_dotenv_values(text: str, value: str) -> None:
    assert parsed(text)["A"] == value


@pytest.mark.parametrize(
    ("line", "why"),
    [
        ('B="hunter2', "closing quote"),
        ("two words=hunter2", "NAME=value"),
        ("B=hunter2${", "$$"),
        ("B=${N:?set it}", "set it"),
        ("B=hunter2\0", "character"),
        ("B=" + "${N:-" * 60 + "}" * 60, "nested"),
    ],
)
def test_malformed_dotenv_is_rejected_with_line_but_without_values(line: str, why: str) -> None:
    with pytest.raises(InvalidInput) as error:
        read_stack(one_service(), files={".env": f"A=1\n\n{line}\n".encode()})
    assert str(error.value).startswith(".env: Line 3: ")
    assert why in str(error.value)
    assert "hunter2" not in str(error.value) + error.value.details


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_encodings_and_line_endings(encoding: str, newline: str) -> None:
    content = f"A=Büro{newline}B=2{newline}".encode(encoding)
    assert environment("env_file: app.env", {"app.env": content}) == ("A=Büro", "B=2")
    assert environment("environment: [A=$A, B=$B]", {".env": content}) == ("A=Büro", "B=2")


def test_unset_variable_in_dotenv_is_listed_only_if_used() -> None:
    files = {".env": b"DATA=$ROOT/app\nUNUSED=$OTHER\n"}
    assert read_stack(one_service("working_dir: $DATA"), files=files).unset_variables == ("ROOT",)
    stack = read_stack(one_service("working_dir: $DATA"), files=files, variables={"ROOT": "/tank"})
    assert (stack.services[0].value("workdir"), stack.source.variables) == ("/tank/app", {"ROOT": "/tank"})


def test_env_file_is_literal_and_differences_from_compose_are_reported() -> None:
    content = "A=$B/x\nB=v # note\nC=plain\nD=a\fb\u2028c\nFROM_SHELL\nNOWHERE\n".encode()
    stack = read_stack(one_service("env_file: app.env"), files={"app.env": content}, variables={"FROM_SHELL": "s"})
    assert stack.services[0]["env"] == ("A=$B/x", "B=v # note", "C=plain", "D=a\fb\u2028c", "FROM_SHELL=s")
    assert [(line, text.split()[3]) for line, text in stack.warnings] == [(4, "A"), (4, "B")]


@pytest.mark.parametrize("name", [".env", "app.env"])
def test_file_is_read_completely_or_rejected(name: str) -> None:
    files = {"app.env": b"", name: b"#" * (MAX_FILE_BYTES - 7) + b"\nLAST=1"}
    assert environment("env_file: app.env\n    environment: [B=$LAST]", files)[-1].endswith("=1")
    files[name] += b"2"
    with pytest.raises(InvalidInput, match=f"{name} is larger than"):
        environment("env_file: app.env", files)


@pytest.mark.parametrize("filler", [" ", "#", "\\", "$", "$$", "{", "\r", '"', "export "])
def test_long_runs_of_one_character_are_read_in_one_pass(filler: str) -> None:
    value = "b" + filler * (500_000 // len(filler)) + "c"
    assert parsed(f"A={value}\nB=1")["B"] == "1"


def test_exponential_expansion_is_rejected() -> None:
    doubling = "A=0123456789\n" + "A=$A$A\n" * 60
    with pytest.raises(InvalidInput, match="larger than"):
        read_stack(one_service(), files={".env": doubling.encode()})
    repeated = one_service("hostname: " + "$A" * 100)
    with pytest.raises(InvalidInput, match="larger than"):
        read_stack(repeated, files={".env": b"A=" + b"x" * 500_000})


PIECES = [
    "a",
    "Z",
    " ",
    "#",
    " #",
    "$",
    "${",
    "}",
    ":-",
    "\\",
    '"',
    "'",
    "\n",
    "\r\n",
    "=",
    "ü",
    "\t",
    "OUT",
    "export ",
]


def test_any_value_survives_double_quoting() -> None:
    rng = random.Random(28)
    for _turn in range(500):
        values = {f"V{n}": "".join(rng.choices(PIECES, k=rng.randrange(12))) for n in range(4)}
        lines = []
        for name, value in values.items():
            escaped = value.replace("\\", "\\\\").replace('"', '\\"').replace("$", rng.choice(["$$", "\\$"]))
            lines.append(rng.choice(["", "export ", "  "]) + f'{name}="{escaped}"' + rng.choice(["", ' # "x']))
        assert parsed(rng.choice(["\n", "\r\n", "\n\n# c\n"]).join(lines)) == values


def test_any_text_is_parsed_or_rejected() -> None:
    rng = random.Random(29)
    accepted = 0
    for _turn in range(3000):
        with suppress(EnvFileError):
            assert "A" in parsed("A=" + "".join(rng.choices(PIECES, k=rng.randrange(15))))
            accepted += 1
    assert 500 < accepted < 3000
