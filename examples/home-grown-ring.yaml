# A typical custom ring: the first 4 bytes of MD5, and 100 points per node labeled "n0#0", "n0#1", and so on.
# With the keys of examples/make-keys, n0 to n3 hold 25188, 25157, 24060 and 25595 of the 100,000.
clockwise: 1
placement:
  type: custom-ring
  label: "{id}#{i}"
  hash: md5
  cut: { bytes: 4, order: big }
  space: 2^32
  points: 100
  boundary: strictly-after
nodes:
  - { id: n0 }
  - { id: n1 }
  - { id: n2 }
  - { id: n3 }
