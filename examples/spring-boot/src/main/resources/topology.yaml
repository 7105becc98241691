clockwise: 1
placement: { type: slots, tag: "{}" }
databases: 16
nodes:
  - { id: cache-1, address: "redis://127.0.0.1:7001" }
  - { id: cache-2, address: "redis://127.0.0.1:7002" }
  - { id: cache-3, address: "redis://127.0.0.1:7003" }
