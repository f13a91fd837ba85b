"""Renew the pictures in docs/images. None of them needs a lab.

Most come from the demo recording (`tests/demo/scenes.py`). GUI tests save those of states that the demo does not have.
"""

import argparse
import shutil
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NamedTuple

from tests.demo.scenes import SCENES
from tests.tools import screen
from tests.tools.shrink_pictures import IMAGES, shrink

TESTS = Path(__file__).resolve().parents[1]


class SavedByTest(NamedTuple):
    """A picture that a test saves in tests/output. `module` is the test's path in tests/gui."""

    module: str
    test: str
    saved_as: str

    @property
    def test_file(self) -> Path:
        return TESTS / "gui" / self.module

    @property
    def picture(self) -> Path:
        return TESTS / "output" / f"{self.saved_as}.png"


SAVED_BY_TESTS = {
    "access-users": SavedByTest(
        "subsystems/etcd/access/test_view.py", "test_stale_data_is_marked_and_disables_changes", "access-users"
    ),
    "add-node": SavedByTest(
        "window/test_install_node_dialog.py", "test_plan_is_forgotten_for_another_machine", "add-node"
    ),
    "bitrot": SavedByTest("subsystems/gluster/bitrot/test_view.py", "test_heal_requires_a_verified_copy", "bitrot"),
    "brick-guard": SavedByTest(
        "subsystems/gluster/test_brick_guard.py", "test_plan_warns_of_a_nearly_full_pool", "brick-guard"
    ),
    "change-log": SavedByTest("subsystems/share/test_changes.py", "test_newest_change_comes_first", "change-log"),
    "cluster-settings": SavedByTest(
        "window/test_profile_dialog.py", "test_screenshots[light-1.0]", "dialog-profile-light"
    ),
    "connect": SavedByTest("window/test_connect_dialog.py", "test_screenshots", "dialog-connect-found"),
    "create-volume": SavedByTest(
        "subsystems/gluster/page/test_screenshots.py", "test_create_volume", "create-volume-light"
    ),
    "differences": SavedByTest("cluster/drift/test_view.py", "test_each_row_offers_its_actions", "differences"),
    "docker-stack": SavedByTest("subsystems/docker/test_stack_dialog.py", "test_screenshot", "docker-stack"),
    "drbd-split-brain": SavedByTest(
        "subsystems/drbd/test_page.py", "test_survivor_is_never_preselected", "drbd-split-brain"
    ),
    "add-space": SavedByTest("cluster/test_add_space_dialog.py", "test_each_disk_shows_what_it_gains", "add-space"),
    "failover-volumes": SavedByTest(
        "subsystems/share/test_failover_tab.py", "test_tab_shows_the_holder_and_the_space", "failover-volumes"
    ),
    "geo-replication": SavedByTest(
        "subsystems/gluster/bitrot/test_view.py", "test_geo_replication_screenshot", "geo-replication"
    ),
    "gluster-tls": SavedByTest(
        "cluster/test_gluster_tls_dialog.py", "test_each_choice_has_its_plan_or_its_reason", "gluster-tls"
    ),
    "home-folders": SavedByTest("subsystems/share/test_share_form.py", "test_limit_per_user", "home-folders"),
    "leave-remove": SavedByTest(
        "cluster/membership/test_leave_dialogs.py", "test_selected_destination_is_used_in_the_plan", "leave-remove"
    ),
    "machine-disks": SavedByTest(
        "machines/test_details_tabs.py", "test_disks_show_their_health", "machine-disks-light"
    ),
    "maintenance": SavedByTest(
        "cluster/maintenance/test_dialog.py", "test_reboot_check_results_are_shown_before_the_plan", "maintenance"
    ),
    "more-copies": SavedByTest(
        "subsystems/gluster/bricks/test_dialogs.py", "test_screenshots[light]", "bricks-more-light"
    ),
    "peers-rejected": SavedByTest(
        "subsystems/gluster/page/test_pool_sections.py",
        "test_rejected_peer_is_explained_and_repair_is_offered",
        "peers-rejected",
    ),
    "probe-failed": SavedByTest(
        "cluster/test_probes.py", "test_the_overview_lists_failures_first_and_leads_to_their_probes", "probes"
    ),
    "rebalance-section": SavedByTest(
        "subsystems/gluster/rebalance/test_view.py", "test_screenshots[1440-light]", "rebalance-running-light-1216"
    ),
    "connect-by-name": SavedByTest(
        "subsystems/share/test_failover_tab.py",
        "test_clients_are_given_the_name_once_it_has_resolved[nas]",
        "connect-nas",
    ),
    "remove-bricks": SavedByTest(
        "subsystems/gluster/bricks/test_dialogs.py", "test_screenshots[light]", "bricks-remove-light"
    ),
    "overview-office": SavedByTest(
        "cluster/overview/test_office.py", "test_it_speaks_of_shares_disks_and_the_last_backup", "overview-office"
    ),
    "roles-promote": SavedByTest(
        "subsystems/etcd/node_roles/test_dialogs.py", "test_screenshots[light]", "roles-promote-light"
    ),
    "service-discovery": SavedByTest(
        "cluster/test_service_discovery.py", "test_an_instance_names_its_load_balancers", "service-discovery"
    ),
    "setup-disks": SavedByTest(
        "window/test_setup_wizard.py", "test_used_disk_can_be_selected_after_a_confirmed_wipe", "setup-used-disk"
    ),
    "setup-storage": SavedByTest(
        "window/test_setup_wizard.py", "test_office_gets_a_failover_volume_and_needs_only_an_address", "setup-storage"
    ),
    "share-move": SavedByTest("subsystems/share/test_move_dialog.py", "test_plan_follows_the_fields", "share-move"),
    "share-snapshots": SavedByTest(
        "subsystems/share/test_snapshots_tab.py", "test_selected_snapshot_or_all_are_deleted", "share-snapshots"
    ),
    "share-tune": SavedByTest(
        "subsystems/share/test_speed_dialogs.py",
        "test_without_round_trips_a_share_is_tuned_only_unmeasured",
        "share-tune-dialog",
    ),
    "split-brain": SavedByTest(
        "subsystems/gluster/split_brain/test_view.py", "test_screenshots", "split-brain-section-light"
    ),
    "terminal-brick": SavedByTest(
        "subsystems/terminal/test_window.py", "test_banner_warns_inside_a_brick", "terminal-brick"
    ),
    "usage": SavedByTest(
        "subsystems/gluster/test_usage_section.py", "test_a_tile_opens_its_folder_and_the_way_leads_back", "usage"
    ),
}


def renew_from_tests(names: Sequence[str]) -> int:
    """Run the tests that save these pictures, and return the exit status. If one fails, no picture is replaced."""
    recipes = {name: SAVED_BY_TESTS[name] for name in names}
    for recipe in recipes.values():
        recipe.picture.unlink(missing_ok=True)
    tests = sorted({f"{recipe.test_file}::{recipe.test}" for recipe in recipes.values()})
    if status := screen.main([sys.executable, "-m", "pytest", "-q", *tests]):
        return status
    for name, recipe in recipes.items():
        target = IMAGES / f"{name}.png"
        shutil.copyfile(recipe.picture, target)
        shrink(target)
        print(target, flush=True)
    return 0


def renew_from_scenes(names: Sequence[str]) -> int:
    return screen.main([sys.executable, "-m", "tests.demo.screenshots", "--docs", *names])


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="./run pictures", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="a file name without .png (default: all)")
    known = SCENES.keys() | SAVED_BY_TESTS.keys()
    wanted = set(parser.parse_args(arguments).names) or known
    if unknown := wanted - known:
        parser.error(f"no recipe for {', '.join(sorted(unknown))}")
    status = 0
    for recipes, renew in ((SAVED_BY_TESTS, renew_from_tests), (SCENES, renew_from_scenes)):
        if names := [name for name in recipes if name in wanted]:
            status = renew(names) or status
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
