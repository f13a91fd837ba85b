"""What users' locks and elections have in common in etcd and Consul."""
