"""Editing a user, and importing a list of users."""

import pytest

from nasclustergui.console.plan_command import plan_lines
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.users.import_plans import plan_import_users
from nasclustergui.subsystems.share.users.plans import plan_edit_user
from nasclustergui.subsystems.share.users.user_list import parse_user_list
from tests.support.shares import OFFICE

LIST = 'User,Password,Groups,UID\ncarol,Grüne Tulpe,"sales, design",\ndave,Anvil-77,design,4000\nbob,Unused-1,design,\n'


def plan(content: bytes) -> Plan:
    return plan_import_users(OFFICE, parse_user_list(content), "lab")


def commands(planned: Plan, program: str) -> list[tuple[str, ...]]:
    on_first_node = (step.command.argv for step in planned.steps if step.node == "node1")
    return [argv[1:] for argv in on_first_node if argv[0] == program]


def test_only_new_users_get_a_password_and_it_is_never_shown() -> None:
    planned = plan(LIST.encode())
    secrets = {step.command.argv[-1]: step.command.stdin_secret for step in planned.steps if step.command.stdin_secret}
    assert secrets == {"carol": "Grüne Tulpe", "dave": "Anvil-77"}
    assert "Anvil" not in "".join([repr(planned), repr(planned.rebuild_recipe), *plan_lines(planned)])
    assert [argv[1] for argv in commands(planned, "gpasswd") if argv[-1] == "design"] == ["carol", "dave", "bob"]


def test_automatic_ids_avoid_those_of_later_rows() -> None:
    first_free = commands(plan(LIST.encode()), "useradd")[0][1]
    ids = {argv[-1]: argv[1] for argv in commands(plan(LIST.replace("4000", first_free).encode()), "groupadd")}
    assert ids["dave"] == first_free
    assert len(set(ids.values())) == 3


VARIANTS = {
    "semicolons": LIST.replace(",", ";").encode(),
    "tabs in UTF-16": LIST.replace(",", "\t").replace("\t ", ", ").encode("utf-16"),
    "spaces": LIST.replace(",", ", ").encode(),
    "byte order mark": LIST.encode("utf-8-sig"),
    "Windows": LIST.replace("\n", "\r\n").encode("cp1252"),
    "carriage returns": LIST.replace("\n", "\r").encode(),
    "capitals": LIST.replace("User", "USER NAME").replace("carol", "Carol").replace("sales", "SALES").encode(),
    "German": LIST.replace("User,Password,Groups", "Benutzer,Kennwort,Gruppen").encode(),
    "empty rows": LIST.replace("\n", "\n\n,,,\n").encode(),
    "title": f"sep=,\nUser,,,\nNew staff; March\n\n{LIST}".encode(),
}


@pytest.mark.parametrize("variant", VARIANTS)
def test_the_way_of_saving_does_not_matter(variant: str) -> None:
    assert plan(VARIANTS[variant]).steps == plan(LIST.encode()).steps


@pytest.mark.parametrize(
    ("row", "reason"),
    [
        ("jörg,Tulip-1,,", "has an invalid name"),
        ("erin,,,", "needs a password"),
        ("erin,Tulip-1 ,,", "ends with a space"),
        ("erin,1.23E+15,,", "converted the password"),
        ("Carol,Tulip-1,,", "already in line 2"),
        ("erin,Tulip-1,,4000", "dave has the ID 4000"),
        ("alice,,,4711", "different user"),
        ("root,Tulip-1,,", "different user"),
        ("erin,Tulip-1,root,", "belongs to the system"),
        ("erin,Tulip-1,dave,", "or to a user"),
        ("erin,a,Tulip-1,sales,4001", "more cells"),
        ("erin;Tulip-1;;", "another separator"),
        ('erin,"Tulip-1,,\nfred,Tulip-2,,', "quotation marks"),
    ],
)
def test_bad_row_is_named_and_prevents_the_plan(row: str, reason: str) -> None:
    with pytest.raises(InvalidInput, match="line 5 ") as refusal:
        plan(f"{LIST}{row}\n".encode())
    message = f"{refusal.value} {refusal.value.details}"
    assert reason in message
    assert "tulip" not in message.lower()


@pytest.mark.parametrize("content", [b"", b"carol,Tulip-1\n", b"user,password\n", b"PK\x03\x04", bytes(range(256))])
def test_unusable_file_is_refused(content: bytes) -> None:
    with pytest.raises(InvalidInput):
        parse_user_list(content)


def test_list_without_news_is_already_in_effect() -> None:
    with pytest.raises(AlreadyInEffect):
        plan(b"name,user,groups\n,alice,sales\n")


def test_edit_changes_groups_and_login_and_then_closes_the_sessions() -> None:
    planned = plan_edit_user(OFFICE, "alice", "lab", join=("interns",), leave=("sales",), is_enabled=False)
    assert commands(planned, "gpasswd") == [("--add", "alice", "--", "interns"), ("--delete", "alice", "--", "sales")]
    assert planned.steps[0].title == "Disable SMB user alice"
    assert "sessions" in planned.steps[-2].title
    assert "recycle bins" in planned.steps[-1].title
    with pytest.raises(AlreadyInEffect):
        plan_edit_user(OFFICE, "alice", "lab", join=("sales",), leave=("interns",), is_enabled=True)


@pytest.mark.parametrize("row", ["anna,Secret,hush!hush,sales", "hush!hush,anna,sales"])
def test_a_password_in_another_column_is_not_quoted(row):
    (user,) = parse_user_list(f"User,Password,Groups,UID\n{row}\n".encode()).users
    assert "invalid name" in user.error
    assert "hush" not in repr(user)


@pytest.mark.parametrize(
    "content",
    [
        "User,Full name,Password\ncarol,Carol  O'Neil,Anvil-77",
        "Name,Login,Password\nCarol O'Neil,carol,Anvil-77",
        "Benutzer;Name;Vorname;Passwort\ncarol;O'Neil;Carol;Anvil-77",
        "User,Vollständiger Name,Password\ncarol,Carol O'Neil,Anvil-77",
    ],
)
def test_full_names_are_stored(content: str) -> None:
    planned = plan(content.encode())
    assert planned.steps[-1].command.argv[-2:] == ("carol", "Carol O'Neil")
    assert "Ignored columns" not in [consequence.title for consequence in planned.consequences]


def test_login_in_the_column_name_is_no_full_name() -> None:
    assert parse_user_list(b"Name,Password\ncarol,Anvil-77").users[0].full_name == ""


def test_existing_user_gets_a_full_name() -> None:
    for planned in (plan(b"User,Full name\nbob,Bob Berg"), plan_edit_user(OFFICE, "bob", "lab", full_name="Bob Berg")):
        (step,) = planned.steps
        assert (step.command.argv[-2:], step.undo_command.argv[-2:]) == (("bob", "Bob Berg"), ("bob", ""))
    with pytest.raises(InvalidInput, match="printable"):
        plan_edit_user(OFFICE, "bob", "lab", full_name="Bob\x1b")


GOOGLE = (
    "First Name [Required],Last Name [Required],Email Address [Required],Password [Required],"
    "Password Hash Function [UPLOAD ONLY],Status [READ ONLY]\nZoë,Müller,zoe@example.com,"
)
ENTRA = (
    "version:v1.0\nName [displayName] Required,User name [userPrincipalName] Required,"
    "Initial password [passwordProfile] Required,Block sign in (Yes/No) [accountEnabled] Required,"
    "First name [givenName],Last name [surname]\nZoë Müller,Zoe@example.com,Anvil-77,"
)


@pytest.mark.parametrize(
    ("content", "login"),
    [
        ("Name;Vorname;Passwort\nMüller;Zoë;Anvil-77", "zoe.mueller"),
        ("Vorname;Nachname;Passwort\nZoë;Müller;Anvil-77", "zoe.mueller"),
        ("Name,Surname,Password\nZoë,Müller,Anvil-77", "zoe.mueller"),
        ("Name;Vorname;E-Mail;Passwort\nMüller;Zoë;zm@example.com;Anvil-77", "zm"),
        ("User,First name,Name,Password\nzoe,Zoë,Zoë Müller,Anvil-77", "zoe"),
        ("Username,First name,Last name,Display name,Password\nzoe@example.com,Z.,M.,Zoë Müller,Anvil-77", "zoe"),
        ("#TYPE ADUser\nName,SamAccountName,Enabled,AccountPassword\nZoë Müller,zoe,True,Anvil-77", "zoe"),
        (f"{GOOGLE}Anvil-77,,Active", "zoe"),
        (f"{ENTRA}No,,", "zoe"),
    ],
)
def test_other_systems_lists_are_read(content: str, login: str) -> None:
    (user,) = parse_user_list(content.encode()).users
    assert (user.name, user.full_name, user.password, user.error) == (login, "Zoë Müller", "Anvil-77", "")


@pytest.mark.parametrize(
    ("content", "cause"),
    [
        (f"{GOOGLE}****,,Active", "needs a password"),
        (f"{GOOGLE}5f4dcc3b,MD5,Active", "is a hash"),
        (f"{GOOGLE}Anvil-77,,Suspended", "as disabled"),
        (f"{ENTRA}Yes,,", "as disabled"),
        ("Display name,User principal name\nZoë,zoe@example.com", "no column Password"),
        ("Name,Description,Email,Status\nzoe,,zoe@example.com,Normal", "no column Password"),
        ("zoe\tAnvil-77\tSales\tzoe@example.com", "Add a first line"),
        ("Full name,Password\nZoë Müller,Anvil-77", "no column for the user name"),
        ("Name;Vorname;Passwort\n山田;花子;Anvil-77", "Add a column User"),
    ],
)
def test_other_systems_lists_are_refused_with_the_cause(content: str, cause: str) -> None:
    with pytest.raises(InvalidInput) as refusal:
        plan(content.encode())
    assert cause in f"{refusal.value.message_with_hint} {refusal.value.details}"
