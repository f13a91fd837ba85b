"""The `node activity` command."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.activity.read import measure_activity
from nasclustergui.cluster.activity.report import activity_columns, busiest_activities, summary_sentences
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.ui.tables.columns import build_text_rows


def show_activity(session: Session, options: Namespace) -> Exit:
    # The measurement comes first, so that it does not include the load of the reading.
    measurement = run_query(session, _("Activity"), partial(measure_activity, session.nodes))
    state = run_query(session, _("Activity"), session.read_all)
    activities = busiest_activities(state, measurement, options.top)
    if not options.json:
        print_line("\n".join(summary_sentences(state, measurement)) + "\n")
    data = {
        "activities": to_json_data(activities),
        "errors": measurement.errors,
        "unread_services": list(state.read_errors),
    }
    print_result(options, data, build_text_rows(activity_columns(), activities), _("No entries."))
    return Exit.UNREACHABLE if measurement.errors else Exit.OK
