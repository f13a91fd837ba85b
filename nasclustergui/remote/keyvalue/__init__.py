"""What etcd and Consul have in common as key-value stores: the interface, its types, transactions and leases."""
