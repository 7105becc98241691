# A minimal ring with positions 0 to 99 and one explicit point per node.
# Positions 7, 30, 50, 83, 99 belong to A, B, C, A, A: see `clockwise owner -t examples/clock-face.yaml --at 7 30 50 83 99`.
clockwise: 1
placement: { type: custom-ring, hash: md5, space: 100, points: given }
nodes:
  - { id: A, points: [12] }
  - { id: B, points: [45] }
  - { id: C, points: [78] }
