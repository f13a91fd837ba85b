"""The Ceph dialogs that need a state with matching objects."""

from collections.abc import Iterator

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.cluster.s3_setup.dialog import S3SetupDialog
from nasclustergui.subsystems.ceph.cephfs import dialogs as file_systems
from nasclustergui.subsystems.ceph.cephfs.mount_dialog import MountDialog
from nasclustergui.subsystems.ceph.images import dialogs as images
from nasclustergui.subsystems.ceph.osds import dialogs as osds
from nasclustergui.subsystems.ceph.pools.dialogs import CreatePoolDialog, EditPoolDialog
from nasclustergui.subsystems.ceph.s3.client_settings import client_access
from nasclustergui.subsystems.ceph.s3.dialogs import buckets, users
from nasclustergui.subsystems.ceph.s3.dialogs.connection import ConnectionDialog
from nasclustergui.subsystems.ceph.safeguards.dialogs import CephAccessDialog
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.recorded.ceph_states import healthy
from tests.recorded.ceph_troubles import cephfs, s3, safeguards
from tests.support.cluster_scenes import PROFILE


def ceph_dialogs(window: QWidget) -> Iterator[QDialog]:
    context = DialogContext(healthy(), PROFILE, window, BackgroundReader())
    yield CreatePoolDialog(context)
    yield EditPoolDialog(context, "vms")
    yield images.CreateImageDialog(context)
    yield images.ResizeImageDialog(context, "vms/web")
    yield images.SnapshotImageDialog(context, "vms/web")
    yield images.CloneImageDialog(context, "vms/base@release")
    yield images.RestoreImageDialog(context, "vms/old")
    yield images.MapImageDialog(context, "vms/web")
    yield images.UnmapImageDialog(context, "vms/database")
    yield osds.AddOsdsDialog(context)
    yield osds.ReweightOsdDialog(context, "osd.0")
    yield osds.RestartOsdDialog(context, "osd.0")
    access = CephAccessDialog(context._replace(state=safeguards.guarded()))
    access.show_facts(CephAccessFacts(safeguards.guarded()))
    yield access
    context = context._replace(state=s3.with_store())
    yield users.CreateUserDialog(context)
    yield users.EditUserDialog(context, "backup")
    yield buckets.CreateBucketDialog(context)
    yield buckets.EditBucketDialog(context, "archive")
    yield buckets.DeleteBucketDialog(context, "downloads")
    yield buckets.RuleDialog(context, "archive", "old-versions")
    yield ConnectionDialog(client_access(context.state, PROFILE.name, "web"), "web", PROFILE, window)
    yield S3SetupDialog(PROFILE, BackgroundReader(), window)
    context = context._replace(state=cephfs.with_file_system())
    yield file_systems.CreateFileSystemDialog(context)
    yield file_systems.AddServersDialog(context)
    yield file_systems.RemoveServerDialog(context)
    yield file_systems.EditFileSystemDialog(context, "files")
    yield file_systems.CreateDirectoryDialog(context, "files:/team")
    yield file_systems.QuotaDialog(context, "files:/team")
    yield file_systems.SnapshotDialog(context, "files:/team")
    yield file_systems.CreateKeyDialog(context, "files:/team")
    yield file_systems.DeleteKeyDialog(context, "client.team")
    yield MountDialog(context, cephfs.KEYS[1])
