"""Formats a plan as the JSON text that scripts and the audit log receive."""

import json

from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_json import plan_data


def to_json(plan: Plan) -> str:
    return json.dumps(plan_data(plan))
