"""Install, update and remove the heartbeat service, which keeps a node registered in etcd or Consul."""
