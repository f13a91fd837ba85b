"""The configuration that all Consul agents of the tests share, in the lab and on loopback."""

from typing import Any

MANAGEMENT_TOKEN = "00000000-0000-4000-8000-00000000c0de"
DATACENTER = "dc1"
ENVIRONMENT = {"CHECKPOINT_DISABLE": "1", "GOMAXPROCS": "1", "GOGC": "400"}


def agent_settings(name: str, *, address: str, data_directory: str, datacenter: str = DATACENTER) -> dict[str, Any]:
    """Return the settings of an agent with short timers that contacts nothing but its peers."""
    return {
        "disable_update_check": True,
        "disable_anonymous_signature": True,
        "node_name": name,
        "datacenter": datacenter,
        "primary_datacenter": DATACENTER,
        "bind_addr": address,
        "data_dir": data_directory,
        "retry_interval": "300ms",
        "retry_interval_wan": "1s",
        "performance": {"raft_multiplier": 2, "rpc_hold_timeout": "3s", "leave_drain_time": "500ms"},
        "autopilot": {"server_stabilization_time": "1s"},
        "gossip_wan": {"probe_interval": "1s", "probe_timeout": "500ms", "suspicion_mult": 4},
    }


def acl_settings(datacenter: str = DATACENTER) -> dict[str, Any]:
    """Return the settings that deny everything to a request without a token."""
    is_primary = datacenter == DATACENTER
    tokens = {"agent": MANAGEMENT_TOKEN, "master" if is_primary else "replication": MANAGEMENT_TOKEN}
    acl = {"enabled": True, "default_policy": "deny", "enable_token_replication": not is_primary, "tokens": tokens}
    return {"acl": acl}
