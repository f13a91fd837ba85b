"""Change a bucket through the S3 API, as its owner. `radosgw-admin` cannot create buckets or change these settings.

The body is read from standard input. The caller checks the result in Ceph itself.
"""

import sys

sys.path = [folder for folder in sys.path if folder]  # Root must import nothing from the login user's directory.

import argparse
from urllib.parse import quote
from xml.etree import ElementTree

from s3_client import CONNECTION_ERRORS, GatewayConnection, describe, parse_xml, read_key, send_signed, split_arguments

NAMESPACE = "http://s3.amazonaws.com/doc/2006-03-01/"


def parse_arguments(arguments):
    parser = argparse.ArgumentParser()
    parser.add_argument("operation", choices=("put", "set-rule", "delete-rule"))
    parser.add_argument("bucket")
    parser.add_argument("--subresource", default="")
    parser.add_argument("--rule")
    parser.add_argument("--header", action="append", default=[])
    parser.add_argument("--gateway", action="append", required=True)
    return parser.parse_args(arguments)


def send(options, key, method, subresource="", body=b""):
    """Send the request to the first gateway that can handle it. Return the status and the body of its response."""
    path = "/" + quote(options.bucket, safe="")
    parameters = {subresource: ""} if subresource else {}
    headers = dict(header.split(":", 1) for header in options.header)
    failures = []
    for url in options.gateway:
        try:
            status, content = send_signed(GatewayConnection(url), key, method, path, parameters, body, headers)
        except CONNECTION_ERRORS as error:
            failures.append(f"{url}: {error}")
            continue
        if status < 500:
            return status, content
        failures.append(f"{url}: {describe(status, content)}")
    sys.exit("No gateway handled the request. " + "; ".join(failures))


def require_success(status, content):
    if status >= 300:
        sys.exit(f"The gateway refused the request: {describe(status, content)}")
    return content


def change_rules(options, key, new_rule):
    """Replace or delete one lifecycle rule. S3 only sets all of them at once, so the others are sent back as read."""
    status, content = send(options, key, "GET", "lifecycle")
    if status == 404 and b"NoSuchLifecycleConfiguration" in content:
        configuration = ElementTree.Element("LifecycleConfiguration")
    else:
        configuration = parse_xml(require_success(status, content))
    for rule in configuration.findall("Rule"):
        if rule.findtext("ID") == options.rule:
            configuration.remove(rule)
    if new_rule:
        configuration.append(ElementTree.fromstring(new_rule))
    if configuration.find("Rule") is None:
        return send(options, key, "DELETE", "lifecycle")
    configuration.set("xmlns", NAMESPACE)
    return send(options, key, "PUT", "lifecycle", ElementTree.tostring(configuration, encoding="unicode").encode())


def main():
    arguments, user_info_command = split_arguments()
    options = parse_arguments(arguments)
    body = sys.stdin.buffer.read().strip()
    key = read_key(user_info_command)
    if options.operation == "put":
        require_success(*send(options, key, "PUT", options.subresource, body))
    else:
        require_success(*change_rules(options, key, body if options.operation == "set-rule" else b""))


if __name__ == "__main__":
    main()
