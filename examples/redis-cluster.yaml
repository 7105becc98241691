# Three Redis Cluster primaries with their slots, as reported by CLUSTER SLOTS.
clockwise: 1
epoch: 1
placement: { type: slot-table }
nodes:
  - { id: redis-1, address: "redis://10.0.0.1:6379", slots: "0-5460" }
  - { id: redis-2, address: "redis://10.0.0.2:6379", slots: "5461-10922" }
  - { id: redis-3, address: "redis://10.0.0.3:6379", slots: "10923-16383" }
