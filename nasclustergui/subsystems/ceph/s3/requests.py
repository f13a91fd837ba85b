"""Build the steps that change a bucket through the S3 API, and the XML that they send."""

import re
from collections.abc import Sequence
from dataclasses import replace
from html import escape

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Risk, Step
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3 import commands
from nasclustergui.subsystems.ceph.s3.model import Bucket, ExpiryRule, Retention, S3Operation
from nasclustergui.subsystems.ceph.s3.routing import route_to_gateways
from nasclustergui.subsystems.ceph.s3.validation import require_user, require_zone
from nasclustergui.subsystems.ceph.steps import admin_step

_ACCOUNT_ID = re.compile(r"RGW\d{17}")
_NAMESPACE = 'xmlns="http://s3.amazonaws.com/doc/2006-03-01/"'


def request_step(
    state: CephState, title: str, bucket: Bucket, arguments: Sequence[str], *, body: str = "", risk: Risk = Risk.SAFE
) -> Step:
    """Return a step that runs `s3_request.py` as the bucket's owner. The first argument is the operation."""
    if not bucket.owner or _ACCOUNT_ID.fullmatch(bucket.owner):
        text = _("This change is made with a key of the owner, but bucket {bucket} belongs to an account.")
        hint = _("Make it with an S3 client and a key of that account.")
        raise InvalidInput(text.format(bucket=bucket.name), hint=hint, field="owner")
    owner = require_user(state, bucket.owner, field="owner")
    if owner.is_suspended:
        raise InvalidInput(
            _("The owner {user} is suspended.").format(user=owner.id), hint=_("Enable the user first."), field="owner"
        )
    if not owner.own_keys:
        text = _("This change is made with a key of the owner, but {user} has none.").format(user=owner.id)
        raise InvalidInput(text, hint=_("Create a key first."), field="owner")
    if S3Operation.WRITE in owner.denied_operations:
        text = _("This change is made with a key of the owner, but {user} may not write.").format(user=owner.id)
        raise InvalidInput(text, hint=_("Change its operation mask with “radosgw-admin user modify”."), field="owner")
    node, urls = route_to_gateways(state)
    operation, *options = arguments
    command = commands.s3_request(
        state.profile,
        require_zone(state),
        (operation, bucket.name_for_owner, *options),
        owner=owner.id,
        gateways=urls,
        body=body,
    )
    return replace(admin_step(state, title, command, risk=risk), node=node, driver_args=SHOW_STDIN if body else {})


def versioning_xml(*, enable: bool) -> str:
    status = "Enabled" if enable else "Suspended"
    return f"<VersioningConfiguration {_NAMESPACE}><Status>{status}</Status></VersioningConfiguration>"


def object_lock_xml(retention: Retention | None) -> str:
    lines = [f"<ObjectLockConfiguration {_NAMESPACE}>", "  <ObjectLockEnabled>Enabled</ObjectLockEnabled>"]
    if retention:
        default = f"<Mode>{retention.mode.upper()}</Mode><Days>{retention.days}</Days>"
        lines.append(f"  <Rule><DefaultRetention>{default}</DefaultRetention></Rule>")
    return "\n".join([*lines, "</ObjectLockConfiguration>"])


def rule_xml(rule: ExpiryRule) -> str:
    elements = [
        f"<ID>{escape(rule.id)}</ID>",
        f"<Filter><Prefix>{escape(rule.prefix)}</Prefix></Filter>",
        f"<Status>{'Enabled' if rule.is_enabled else 'Disabled'}</Status>",
    ]
    for action, name, days in (
        ("Expiration", "Days", rule.days),
        ("NoncurrentVersionExpiration", "NoncurrentDays", rule.noncurrent_days),
        ("AbortIncompleteMultipartUpload", "DaysAfterInitiation", rule.multipart_days),
    ):
        if days:
            elements.append(f"<{action}><{name}>{days}</{name}></{action}>")
    return "\n".join(["<Rule>", *(f"  {element}" for element in elements), "</Rule>"])
