# A faulty client for sessions.yaml: it takes three points from each digest instead of four.
clockwise: 1
epoch: 1
placement:
  type: custom-ring
  space: "2^32"
  hash: md5
  cut: { bytes: 4, order: little }
  keyHash: fnv1a_64_low32_signed
  tag: "{}"
  pointsPerLabel: 3
  label: "{id}-{i}"
  points: 90
replicas: 1
nodes:
  - { id: session-1, address: "10.0.0.1:6379" }
  - { id: session-2, address: "10.0.0.2:6379" }
  - { id: session-3, address: "10.0.0.3:6379", weight: 2 }
