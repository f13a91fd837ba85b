"""Use one gateway as a client does: upload, list, download and delete an object, then do so with a multipart upload.

Each run has its own object name, so that runs do not disturb each other. It first removes what earlier ones have left.
"""

import sys

sys.path = [folder for folder in sys.path if folder]  # Root must import nothing from the login user's directory.

import argparse
import os
import signal
import time
from contextlib import closing, suppress
from xml.etree import ElementTree

from s3_client import (
    CONNECTION_ERRORS,
    GatewayConnection,
    describe,
    exit_inconclusive,
    parse_xml,
    read_key,
    send_signed,
    split_arguments,
)

PREFIX = "round-trip"
CONTENT = bytes(range(256)) * 64  # More than one packet, also with jumbo frames.
LEFTOVER_SECONDS = 120  # Far longer than a run takes
MAX_REMOVALS = 10  # Of each kind in one run, which must end in time


class RequestFailedError(Exception):
    """The gateway has responded, but not as it should."""


def parse_arguments(arguments):
    parser = argparse.ArgumentParser()
    parser.add_argument("bucket")
    parser.add_argument("--gateway", required=True)
    parser.add_argument("--server-name", default="")
    parser.add_argument("--time-limit", type=float, required=True)
    return parser.parse_args(arguments)


def require_answer(options):
    """Leave a gateway that is down, or does not know the name, to the contact probes."""
    with closing(GatewayConnection(options.gateway, options.server_name, options.time_limit / 4)) as connection:
        try:
            connection.request("GET", "/")
            content = connection.getresponse().read()
        except CONNECTION_ERRORS as error:
            exit_inconclusive(f"{options.gateway} does not respond: {error}")
    if b"<BucketName>" in content:
        exit_inconclusive(f"{options.gateway} takes {connection.host} for a bucket.")


class RoundTrip:
    """`stage` names what it is doing, for the error message."""

    def __init__(self, connection, key, bucket):
        self.connection = connection
        self.key = key
        self.bucket = bucket
        self.name = f"{PREFIX}-{os.urandom(8).hex()}"
        self.stage = ""
        self.requested_at = time.monotonic()

    def request(self, method, name="", parameters=(), body=b""):
        path = f"/{self.bucket}/{name}" if name else f"/{self.bucket}"
        self.requested_at = time.monotonic()
        status, content = send_signed(self.connection, self.key, method, path, parameters, body)
        is_already_removed = method == "DELETE" and status == 404
        if status >= 300 and not is_already_removed:
            raise RequestFailedError(describe(status, content))
        return content

    def give_up(self, patience):
        """Exit at the time limit. Only a request that has waited for `patience` seconds counts as hung."""
        if time.monotonic() - self.requested_at < patience:
            exit_inconclusive("The round trip was too slow to finish.")
        sys.exit(f"{self.stage}: No response in time")

    def list_objects(self, prefix):
        return parse_xml(self.request("GET", parameters={"list-type": "2", "prefix": prefix})).findall("Contents")

    def run(self):
        self.stage = "Listing the bucket"
        objects = self.list_objects(PREFIX)
        uploads = parse_xml(self.request("GET", parameters={"uploads": "", "prefix": PREFIX})).findall("Upload")
        self.stage = "Removing earlier test data"
        for entry in leftovers(objects, "LastModified"):
            self.request("DELETE", entry.findtext("Key"))
        for entry in leftovers(uploads, "Initiated"):
            self.request("DELETE", entry.findtext("Key"), {"uploadId": entry.findtext("UploadId")})
        self.stage = "Upload"
        self.request("PUT", self.name, body=CONTENT)
        self.verify_and_delete()
        self.stage = "Multipart upload"
        self.upload_in_parts()
        self.verify_and_delete()

    def upload_in_parts(self):
        """It has one part, because all but the last must have 5 MiB."""
        upload = {"uploadId": parse_xml(self.request("POST", self.name, {"uploads": ""})).findtext("UploadId")}
        try:
            self.request("PUT", self.name, {**upload, "partNumber": "1"}, CONTENT)
            checksum = parse_xml(self.request("GET", self.name, upload)).findtext("Part/ETag")
            part = f"<Part><PartNumber>1</PartNumber><ETag>{checksum}</ETag></Part>"
            body = f"<CompleteMultipartUpload>{part}</CompleteMultipartUpload>"
            self.request("POST", self.name, upload, body.encode())
        except RequestFailedError:
            with suppress(RequestFailedError):
                self.request("DELETE", self.name, upload)
            raise

    def verify_and_delete(self):
        upload = self.stage
        try:
            self.stage = f"{upload}, then download"
            if self.request("GET", self.name) != CONTENT:
                raise RequestFailedError("The gateway returned other data than was uploaded.")
            self.stage = f"{upload}, then listing"
            if not self.list_objects(self.name):
                raise RequestFailedError("The object is not listed.")
        except RequestFailedError:
            with suppress(RequestFailedError):
                self.request("DELETE", self.name)
            raise
        self.stage = f"{upload}, then deletion"
        self.request("DELETE", self.name)


def leftovers(entries, time_element):
    """Return the entries that no run uses any more."""
    oldest = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time.time() - LEFTOVER_SECONDS))
    return [entry for entry in entries if entry.findtext(time_element) < oldest][:MAX_REMOVALS]


def main():
    arguments, user_info_command = split_arguments()
    options = parse_arguments(arguments)
    ends_at = time.monotonic() + options.time_limit
    key = read_key(user_info_command, options.time_limit / 2)
    require_answer(options)
    round_trip = RoundTrip(GatewayConnection(options.gateway, options.server_name), key, options.bucket)
    signal.signal(signal.SIGALRM, lambda *_details: round_trip.give_up(patience=options.time_limit / 3))
    signal.setitimer(signal.ITIMER_REAL, max(0.1, ends_at - time.monotonic()))
    try:
        round_trip.run()
    except (RequestFailedError, ElementTree.ParseError, *CONNECTION_ERRORS) as error:
        sys.exit(f"{round_trip.stage}: {error}")


if __name__ == "__main__":
    main()
