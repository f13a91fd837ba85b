"""The parser of `ceph s3 user`, `key`, `bucket`, `rule` and `connection`."""

import argparse
from functools import partial

from nasclustergui.console.commands import CommandGroup, non_negative_int, whole_number
from nasclustergui.core.i18n import _


def add_commands(commands: CommandGroup) -> None:
    group = commands.subgroup("s3", _("manage S3: gateways, users, keys and buckets"))
    _add_user_commands(group.subgroup("user", _("manage S3 users")))
    _add_key_commands(group.subgroup("key", _("manage access keys")))
    _add_bucket_commands(group.subgroup("bucket", _("manage buckets")))
    _add_rule_commands(group.subgroup("rule", _("manage the expiry rules of a bucket")))
    connection = group.add_command(
        "connection",
        _("print the settings for an S3 client, without the secret key"),
        "s3.cli.show:show_connection",
        {"user": _("the user's name")},
    )
    connection.add_argument("--bucket", metavar="BUCKET", default="", help=_("the bucket's name"))
    output = connection.add_mutually_exclusive_group()
    output.add_argument(
        "--client", choices=("aws", "rclone", "restic"), default="aws", help=_("the client (default: aws)")
    )
    output.add_argument("--ca-cert", action="store_true", help=_("print the CA certificate that clients must trust"))


def _add_quota_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--max-bytes", metavar="SIZE", help=_("the quota, such as 500G; 0 removes it"))
    parser.add_argument(
        "--max-objects", type=non_negative_int, metavar="N", help=_("the quota of objects; 0 removes it")
    )


def _add_user_commands(group: CommandGroup) -> None:
    user = {"user": _("the user's name")}
    change = partial(group.add_command, positionals=user, runs_plan=True)
    group.add_command("list", _("list the users"), "s3.cli.show:list_users")
    group.add_command("show", _("show a user"), "s3.cli.show:show_user", user)
    create = change("create", _("create a user, and print its first key once"), "s3.cli.changes:create_user")
    modify = change("set", _("change a user's details or quota"), "s3.cli.changes:change_user")
    for parser in (create, modify):
        parser.add_argument("--display-name", metavar="TEXT", help=_("the display name"))
        parser.add_argument("--email", metavar="ADDRESS", help=_("the email address"))
    _add_quota_options(modify)
    modify.add_argument(
        "--max-buckets",
        type=whole_number,
        metavar="N",
        help=_("the bucket limit; 0 is no limit, -1 allows no new ones"),
    )
    change("suspend", _("refuse a user's requests, and close its buckets"), "s3.cli.changes:suspend_user")
    change("enable", _("end a user's suspension"), "s3.cli.changes:enable_user")
    change("delete", _("delete a user that owns no buckets"), "s3.cli.changes:delete_user")


def _add_key_commands(group: CommandGroup) -> None:
    key = {"key": _("the access key")}
    change = partial(group.add_command, runs_plan=True)
    listing = group.add_command("list", _("list the access keys"), "s3.cli.show:list_keys")
    listing.add_argument("--user", metavar="USER", help=_("list only those of this user"))
    text = _("create a further key, and print it once")
    change("create", text, "s3.cli.changes:create_key", {"user": _("the user's name")})
    change("rotate", _("replace a key, and print the new one once"), "s3.cli.changes:rotate_key", key)
    change("delete", _("revoke a key"), "s3.cli.changes:revoke_key", key)


def _add_bucket_commands(group: CommandGroup) -> None:
    bucket = {"bucket": _("the bucket's name")}
    change = partial(group.add_command, positionals=bucket, runs_plan=True)
    listing = group.add_command("list", _("list the buckets"), "s3.cli.show:list_buckets")
    listing.add_argument("--user", metavar="USER", help=_("list only those of this user"))
    group.add_command("show", _("show a bucket"), "s3.cli.show:show_bucket", bucket)
    create = change("create", _("create a bucket"), "s3.cli.changes:create_bucket")
    create.add_argument("--owner", required=True, metavar="USER", help=_("the user that owns it"))
    create.add_argument("--object-lock", action="store_true", help=_("allow versions to be locked; this is permanent"))
    modify = change("set", _("change a bucket's quota, versioning or retention"), "s3.cli.changes:change_bucket")
    for parser in (create, modify):
        _add_quota_options(parser)
        parser.add_argument("--versioning", choices=("on", "off"), help=_("enable or suspend versioning"))
        parser.add_argument(
            "--retention-days",
            type=non_negative_int,
            metavar="N",
            help=_("lock each new version for so many days; 0 removes this default"),
        )
        parser.add_argument(
            "--retention-mode",
            choices=("governance", "compliance"),
            help=_("in compliance mode, the owner cannot bypass the lock (default: governance)"),
        )
    delete = change("delete", _("delete a bucket"), "s3.cli.changes:delete_bucket")
    delete.add_argument("--purge-objects", action="store_true", help=_("also delete all objects in it"))


def _add_rule_commands(group: CommandGroup) -> None:
    bucket = {"bucket": _("the bucket's name")}
    change = partial(group.add_command, positionals={**bucket, "rule": _("the rule's name")}, runs_plan=True)
    group.add_command("list", _("list the rules"), "s3.cli.show:list_rules", bucket)
    create = change("create", _("add a rule"), "s3.cli.changes:create_rule")
    modify = change("set", _("change a rule; 0 days removes an action"), "s3.cli.changes:change_rule")
    for parser in (create, modify):
        add_days = partial(parser.add_argument, type=non_negative_int, metavar="N")
        parser.add_argument("--prefix", metavar="TEXT", help=_("apply it only to objects whose names start with this"))
        add_days("--days", help=_("expire objects at this age"))
        add_days("--noncurrent-days", help=_("delete versions that have been noncurrent for this long"))
        add_days("--multipart-days", help=_("abort unfinished uploads at this age"))
    change("delete", _("delete a rule"), "s3.cli.changes:delete_rule")
