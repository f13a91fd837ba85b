"""Browse the lab's network like File Explorer and the Finder, and print the answers by sender, as JSON."""

import contextlib
import json
import re
import socket
import struct
import urllib.request
import uuid

HUB = "10.77.0.1"
SCHEMAS = "http://schemas.xmlsoap.org/ws"


def envelope(to, action, body=""):
    return (
        '<?xml version="1.0" encoding="utf-8"?><soap:Envelope xmlns:soap="http://www.w3.org/2003/05/soap-envelope" '
        f'xmlns:wsa="{SCHEMAS}/2004/08/addressing" xmlns:wsd="{SCHEMAS}/2005/04/discovery" '
        f'xmlns:wsdp="{SCHEMAS}/2006/02/devprof"><soap:Header><wsa:To>{to}</wsa:To>'
        f"<wsa:Action>{SCHEMAS}/{action}</wsa:Action><wsa:MessageID>{uuid.uuid4().urn}</wsa:MessageID>"
        f"</soap:Header><soap:Body>{body}</soap:Body></soap:Envelope>"
    ).encode()


def multicast(group, port, message):
    answers = {}
    with socket.socket(type=socket.SOCK_DGRAM) as channel, contextlib.suppress(TimeoutError):
        channel.bind((HUB, 0))
        channel.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(HUB))
        channel.settimeout(2)
        channel.sendto(message, (group, port))
        while True:
            answer, (sender, _port) = channel.recvfrom(65536)
            answers[sender] = answer.decode("latin-1")
    return answers


def mdns(service):
    name = b"".join(bytes([len(label)]) + label.encode() for label in (service, "_tcp", "local", ""))
    return multicast("224.0.0.251", 5353, struct.pack(">6H", 1, 0, 1, 0, 0, 0) + name + struct.pack(">HH", 12, 1))


def discover(action, body):
    message = envelope("urn:schemas-xmlsoap-org:ws:2005:04:discovery", f"2005/04/discovery/{action}", body)
    return multicast("239.255.255.250", 3702, message)


def computer(probe_match):
    identity = re.search("<wsa:Address>(urn:uuid:.*?)<", probe_match)[1]
    if "XAddrs>" not in probe_match:  # wsdd gives its address only on request.
        reference = f"<wsa:EndpointReference><wsa:Address>{identity}</wsa:Address></wsa:EndpointReference>"
        probe_match = "".join(discover("Resolve", f"<wsd:Resolve>{reference}</wsd:Resolve>").values())
    url = re.search(r"XAddrs>(http://10\.77\.0\..*?)<", probe_match)[1]
    request = urllib.request.Request(
        url, envelope(identity, "2004/09/transfer/Get"), {"Content-Type": "application/soap+xml"}
    )
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as response:
        return [identity, re.search("<pub:Computer>(.*?)<", response.read().decode())[1]]


PROBE = "<wsd:Probe><wsd:Types>wsdp:Device</wsd:Types></wsd:Probe>"
matches = discover("Probe", PROBE)
computers = {sender: computer(match) for sender, match in matches.items()}
print(json.dumps({"wsd": computers, "smb": mdns("_smb"), "adisk": mdns("_adisk")}))
