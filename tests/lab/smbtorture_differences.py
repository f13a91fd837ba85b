"""The tests of smbtorture that a plain Samba passes and a share of the cluster fails, with the reasons."""

KNOWN_DIFFERENCES = {
    "charset.Testing wide-a": "The bricks search for a name with strcasecmp, which ignores case only for ASCII.",
    "durable-open.alloc-size": "GlusterFS reports allocated space in units of 512 bytes. The test expects 4 KiB.",
    "lease.breaking5": "A needless acknowledgement of a break is refused with another status. The cause is unknown.",
    "notify.invalid-reauth": "Debian's smb.conf maps unknown users to the guest, so the refusal has another status.",
}
FAILOVER_DIFFERENCES = {
    "dir.find": "Until a listing is restarted, btrfs leaves out what was created after the folder was opened.",
    "lease.v2_request_parent": "Samba 4.22 offers leases on directories only without clustering.",
    "notify.invalid-reauth": KNOWN_DIFFERENCES["notify.invalid-reauth"],
}
