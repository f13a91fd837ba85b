"""Read the record of the S3 setup in the background."""

import re
from dataclasses import replace

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.ceph.client import CephClient
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways, has_setup_name
from nasclustergui.subsystems.ceph.gateways.model import GatewayService
from nasclustergui.subsystems.ceph.gateways.options import read_gateway_option
from nasclustergui.subsystems.ceph.gateways.record import read_gateway_service
from nasclustergui.subsystems.ceph.listing import BackgroundListing, ListingContext
from nasclustergui.subsystems.ceph.model import CephState


class GatewayServiceListing(BackgroundListing[GatewayService]):
    def list_now(self, state: CephState, job: Job) -> GatewayService:
        try:
            client = self.context.current_client()
            return replace(read_gateway_service(client, job), dns_names=_read_dns_names(client, state, job))
        except NasError as error:
            return replace(self.value or GatewayService(), error=error.message_with_hint)

    def merge(self, state: CephState, value: GatewayService) -> CephState:
        return replace(state, gateway_service=value)

    def has_failed(self, value: GatewayService) -> bool:
        return bool(value.error)


def _read_dns_names(client: CephClient, state: CephState, job: Job) -> dict[str, str]:
    """Since Ceph 18, the option can list several names. Each must work, so the first will do."""
    names = [gateway.name for gateway in all_gateways(state) if gateway.is_listed and not has_setup_name(gateway.name)]
    values = read_gateway_option(client, names, "rgw_dns_name", job)
    return {name: hosts[0] for name, value in values.items() if (hosts := re.findall(r"[\w.-]+", value, re.ASCII))}


def create_listing(context: ListingContext) -> GatewayServiceListing:
    return GatewayServiceListing(context)
