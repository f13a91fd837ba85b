"""The tests of Linux's SMB and NFS clients, against Debian 13 nodes."""

import pytest

from tests.lab import test_kernel_clients
from tests.lab.roots import NodeOS
from tests.lab.test_kernel_clients import *  # noqa: F403

pytestmark = [pytest.mark.lab, pytest.mark.long, pytest.mark.guests]
LAB = {**test_kernel_clients.LAB, "os": NodeOS.DEBIAN13}
