"""What other subsystems know of an S3 service in the cluster: its buckets, and the resource paths of its plans."""

from dataclasses import dataclass
from urllib.parse import quote


@dataclass(frozen=True)
class OfferedBucket:
    """A bucket that can be chosen as a target.

    Attributes:
        url: The endpoint, without the bucket.
        key_id: The ID of an access key of its owner, or "".
        ca_certificate: The PEM certificate with which the endpoint is verified; "" if the system trusts it.
    """

    name: str
    url: str
    region: str = ""
    key_id: str = ""
    ca_certificate: str = ""


def bucket_resource(name: str) -> str:
    """Return the path of a bucket as a whole. A plan that names it deletes objects."""
    return f"s3/buckets/{quote(name, safe='')}"


def bucket_settings_resource(name: str) -> str:
    return f"{bucket_resource(name)}/settings"


def access_key_resource(key_id: str) -> str:
    """Return the path of an access key. A plan that names it stops the key from working."""
    return f"s3/keys/{quote(key_id, safe='')}"
