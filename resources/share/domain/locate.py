"""Print as JSON what this node can reach of an Active Directory domain. It needs neither Samba nor a login.

Usage: locate.py REALM HOST SECONDS [ADDRESS...|none]

HOST is a name to look up as well. Each request may take SECONDS. With addresses, only check that HOST has these.
"""

import calendar
import contextlib
import json
import os
import re
import socket
import struct
import sys
import time
from concurrent.futures import ThreadPoolExecutor

DEFAULT_NAME_SERVERS = ["127.0.0.1"]
DNS_PORT = 53
LDAP_PORT = 389
OTHER_PORTS = (88, 135, 445)
TYPE_A = 1
TYPE_AAAA = 28
TYPE_SRV = 33
MAX_CONTROLLERS = 64
MAX_LABELS = 128
MALFORMED = (struct.error, LookupError, ValueError)


def map_in_parallel(function, items):
    with ThreadPoolExecutor(len(items) or 1) as pool:
        return list(pool.map(function, items))


def name_servers():
    with contextlib.suppress(OSError), open("/etc/resolv.conf", errors="replace") as file:
        return re.findall(r"^nameserver\s+(\S+)", file.read(), re.MULTILINE)[:3] or DEFAULT_NAME_SERVERS
    return DEFAULT_NAME_SERVERS


def read_name(message, offset):
    """Return a compressed name (RFC 1035) and the offset after it."""
    labels = []
    end = 0
    for _label in range(MAX_LABELS):
        length = message[offset]
        if not length:
            return ".".join(labels), end or offset + 1
        if length >= 0xC0:
            end = end or offset + 2
            offset = struct.unpack_from(">H", message, offset)[0] & 0x3FFF
        else:
            labels.append(message[offset + 1 : offset + 1 + length].decode(errors="replace"))
            offset += 1 + length
    raise ValueError("The name does not end.")


def exchange_datagrams(host, port, request):
    with socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET, socket.SOCK_DGRAM) as connection:
        connection.connect((host, port))
        connection.send(request)
        return connection.recv(65535)


def parse_records(response, wanted_type):
    offset = read_name(response, 12)[1] + 4
    for _record in range(struct.unpack_from(">H", response, 6)[0]):
        offset = read_name(response, offset)[1] + 10
        record_type, length = struct.unpack_from(">H6xH", response, offset - 10)
        if record_type == wanted_type == TYPE_SRV:
            yield read_name(response, offset + 6)[0]
        elif record_type == wanted_type:
            family = socket.AF_INET if record_type == TYPE_A else socket.AF_INET6
            yield socket.inet_ntop(family, response[offset : offset + length])
        offset += length


def resolve(server, name, record_type):
    """Return the addresses or SRV targets, or None if the server gives no answer."""
    labels = b"".join(bytes([len(label)]) + label for label in name.encode().split(b"."))
    request = os.urandom(2) + struct.pack(">5H", 0x100, 1, 0, 0, 0) + labels + struct.pack(">BHH", 0, record_type, 1)
    with contextlib.suppress(OSError, *MALFORMED):
        response = exchange_datagrams(server, DNS_PORT, request)
        is_truncated = response[2] & 2
        if is_truncated:
            with socket.create_connection((server, DNS_PORT)) as connection, connection.makefile("rb") as stream:
                connection.sendall(struct.pack(">H", len(request)) + request)
                response = stream.read(int.from_bytes(stream.read(2), "big"))
        if response[:2] == request[:2] and response[3] & 15 in (0, 3):  # NOERROR and NXDOMAIN
            return sorted(set(parse_records(response, record_type)))
    return None


def ber(tag, *parts):
    content = b"".join(parts)
    return bytes([tag, len(content)]) + content


def ber_contents(data):
    """Return the contents of consecutive BER elements."""
    contents = []
    while data:
        start = 2 + (data[1] & 0x7F if data[1] & 0x80 else 0)
        length = int.from_bytes(data[2:start], "big") if data[1] & 0x80 else data[1]
        contents.append(data[start : start + length])
        data = data[start + length :]
    return contents


def root_search(search_filter, attribute):
    """Return an LDAP request for one attribute of the root entry (RFC 4511)."""
    scope_and_limits = (ber(tag, b"\0") for tag in (10, 10, 2, 2, 1))
    search = ber(0x63, ber(4), *scope_and_limits, search_filter, ber(0x30, ber(4, attribute)))
    return ber(0x30, ber(2, b"\1"), search)


def attribute_value(response):
    for index in (0, 1, 1, 0, 1, 0):  # Message, entry, attributes, attribute, values, value
        response = ber_contents(response)[index]
    return response


def read_workgroup(address):
    """Return the domain's NetBIOS name from an LDAP ping ([MS-ADTS] 6.3.3), or ""."""
    version = ber(0xA0, ber(0xA3, ber(4, b"NtVer"), ber(4, struct.pack("<I", 6))))
    with contextlib.suppress(OSError, *MALFORMED):
        reply = attribute_value(exchange_datagrams(address, LDAP_PORT, root_search(version, b"NetLogon")))
        offset = 24
        for _name in ("forest", "domain", "host"):
            offset = read_name(reply, offset)[1]
        return read_name(reply, offset)[0]
    return ""


def read_clock_offset(address):
    """Return by how many seconds this node's clock is ahead of the controller's, or None."""
    with contextlib.suppress(OSError, *MALFORMED), socket.create_connection((address, LDAP_PORT)) as connection:
        connection.sendall(root_search(ber(0x87, b"objectClass"), b"currentTime"))
        value = attribute_value(connection.recv(65535))
        fields = [int(field) for field in struct.unpack_from("4s2s2s2s2s2s", value)]
        return int(time.time() - calendar.timegm(fields))
    return None


def is_open(address, port):
    with contextlib.suppress(OSError), socket.create_connection((address, port)):
        return True
    return False


def inspect_controller(name, address):
    with ThreadPoolExecutor(len(OTHER_PORTS) + 2) as pool:
        workgroup = pool.submit(read_workgroup, address)
        clock_offset = pool.submit(read_clock_offset, address)
        ports = {port: pool.submit(is_open, address, port) for port in OTHER_PORTS}
    closed_ports = [f"{port}/tcp" for port, opened in ports.items() if not opened.result()]
    if clock_offset.result() is None:
        closed_ports.append(f"{LDAP_PORT}/tcp")
    if not workgroup.result():
        closed_ports.append(f"{LDAP_PORT}/udp")
    return {
        "name": name,
        "address": address,
        "workgroup": workgroup.result(),
        "clock_offset": clock_offset.result(),
        "closed_ports": closed_ports,
    }


def find_controllers(server, names):
    found = map_in_parallel(lambda name: resolve(server, name, TYPE_A) or resolve(server, name, TYPE_AAAA), names)
    targets = [(name, address) for index, name in enumerate(names) for address in found[index] or ()]
    return map_in_parallel(lambda target: inspect_controller(*target), targets)


def locate(realm, host):
    """Use the first DNS server that answers, as the resolver does."""
    servers = name_servers()
    answers = map_in_parallel(lambda server: resolve(server, f"_ldap._tcp.dc._msdcs.{realm}", TYPE_SRV), servers)
    for index, server in enumerate(servers):
        if answers[index] is not None:
            return {
                "dns_servers": servers,
                "answering_dns_server": server,
                "controllers": find_controllers(server, answers[index][:MAX_CONTROLLERS]),
                "host_addresses": (resolve(server, host, TYPE_A) or []) if host and answers[index] else [],
            }
    return {"dns_servers": servers}


def ask_all_servers(report, host, record_type):
    """Also ask the controllers, because the node's DNS server may have cached an earlier answer."""
    servers = report["dns_servers"] + [controller["address"] for controller in report.get("controllers", ())]
    return map_in_parallel(lambda server: resolve(server, host, record_type), servers)


def has_addresses(report, host, addresses):
    if addresses == ("none",):
        answers = ask_all_servers(report, host, TYPE_A)
        return [] in answers and not any(answers + ask_all_servers(report, host, TYPE_AAAA))
    if ipv4_addresses := sorted(address for address in addresses if ":" not in address):
        return ipv4_addresses in ask_all_servers(report, host, TYPE_A)
    return sorted(addresses) in ask_all_servers(report, host, TYPE_AAAA)


def main(realm, host, seconds, *addresses):
    socket.setdefaulttimeout(float(seconds))
    report = locate(realm, host)
    if not addresses:
        json.dump(report, sys.stdout)
    elif not has_addresses(report, host, addresses):
        sys.exit(f"{host} resolves to: {', '.join(report.get('host_addresses', ())) or 'nothing'}")


if __name__ == "__main__":
    main(*sys.argv[1:])
