# four-caches.yaml with a fifth node added.
clockwise: 1
epoch: 8
placement: { type: ring, points: 160 }
replicas: 1
nodes:
  - { id: cache-1, address: "redis://10.0.0.1:6379" }
  - { id: cache-2, address: "redis://10.0.0.2:6379" }
  - { id: cache-3, address: "redis://10.0.0.3:6379" }
  - { id: cache-4, address: "redis://10.0.0.4:6379" }
  - { id: cache-5, address: "redis://10.0.0.5:6379" }
