# A twemproxy configuration with two pools, for trying clockwise import.
sessions:
  listen: 127.0.0.1:22121
  hash: fnv1a_64
  hash_tag: "{}"
  distribution: ketama
  auto_eject_hosts: true
  server_retry_timeout: 30000
  server_failure_limit: 3
  timeout: 400
  redis: true
  servers:
    - 10.0.0.1:6379:1 session-1
    - 10.0.0.2:6379:1 session-2
    - 10.0.0.3:6379:2 session-3

pages:
  listen: 127.0.0.1:22122
  hash: crc32
  distribution: ketama
  servers:
    - 10.0.1.1:11211:1
    - 10.0.1.2:11211:1
    - 10.0.1.3:11211:1
