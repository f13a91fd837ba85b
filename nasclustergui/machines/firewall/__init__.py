"""Open ports in the firewall that is active on a node: nftables, ufw or firewalld."""
