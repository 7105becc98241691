# Modulo hashing, as a baseline for comparisons.
clockwise: 1
placement: { type: modulo }
nodes:
  - { id: cache-1 }
  - { id: cache-2 }
  - { id: cache-3 }
  - { id: cache-4 }
