# Pools of a twemproxy, with all that a pool can say.
alpha:
  listen: 127.0.0.1:22121
  hash: fnv1a_64
  distribution: ketama
  auto_eject_hosts: true
  redis: true
  server_retry_timeout: 2000
  server_failure_limit: 1
  servers:
    - 127.0.0.1:6379:1

beta:
  listen: /tmp/beta.sock 0666
  hash: md5
  hash_tag: "{}"
  distribution: modula
  timeout: 400
  backlog: 1024
  preconnect: true
  auto_eject_hosts: false
  server_connections: 2
  servers:
    - 10.0.0.1:11211:1 charlie
    - 10.0.0.2:11211:2 delta
    - /var/run/memcached.sock:3 bravo
    - /var/run/other.sock:1

gamma:
  listen: 0.0.0.0:22123
  distribution: random
  servers:
    - cache.example.com:11211:1
    - cache.example.com:11212:1

delta:
  listen: 0.0.0.0:22124
  hash: crc32
  slow_start: 5
  servers:
    - 10.0.1.1:11211:10
    - 10.0.1.2:11211:10
    - "[::1]:11211:10"

empty:
  listen: 0.0.0.0:22125

twice:
  listen: 0.0.0.0:22126
  servers:
    - 10.0.1.1:11211:1 a
    - 10.0.1.2:11211:1 a
