# Written by NAS Cluster GUI: a single Loki that stores logs on this node.
auth_enabled: false
analytics:
  reporting_enabled: false
server:
  http_listen_address: "@ADDRESS@"
  http_listen_port: 3100
  grpc_listen_address: 127.0.0.1
  grpc_listen_port: 9095
  grpc_server_max_recv_msg_size: 67108864  # With the default of 4 MiB, larger queries hang
  grpc_server_max_send_msg_size: 67108864
  log_level: warn  # "info" logs every query, and those lines would be shipped back
common:
  instance_addr: 127.0.0.1
  path_prefix: @DIRECTORY@
  replication_factor: 1
  ring:
    kvstore:
      store: inmemory
  storage:
    filesystem:
      chunks_directory: @DIRECTORY@/chunks
      rules_directory: @DIRECTORY@/rules
schema_config:
  configs:
    - from: 2024-01-01
      store: tsdb
      object_store: filesystem
      schema: v13
      index:
        prefix: index_
        period: 24h
ingester:
  query_store_max_look_back_period: 169h  # Find lines that arrive hours late before they are flushed
  lifecycler:
    min_ready_duration: 0s
compactor:
  retention_enabled: true
  delete_request_store: filesystem
limits_config:
  retention_period: @HOURS@h
  max_line_size_truncate: true
  split_queries_by_interval: 24h
