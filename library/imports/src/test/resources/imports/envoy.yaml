static_resources:
  listeners: []
  clusters:
    - name: sessions
      connect_timeout: 0.25s
      type: STATIC
      lb_policy: RING_HASH
      ring_hash_lb_config:
        minimum_ring_size: 2048
        maximum_ring_size: 4096
        hash_function: MURMUR_HASH_2
      load_assignment:
        cluster_name: sessions
        endpoints:
          - locality: { region: eu, zone: eu-a }
            lb_endpoints:
              - &first
                endpoint: { address: { socket_address: { address: 10.0.0.1, port_value: 80 } } }
                load_balancing_weight: 3
              - endpoint: { address: { socket_address: { address: "::1", port_value: 80 } } }
              - endpoint: { address: { pipe: { path: /run/s.sock } } }
                health_status: DRAINING
              - endpoint: { address: { socket_address: { address: 10.0.0.4, port_value: 80 } } }
                metadata: { filter_metadata: { envoy.lb: { hash_key: fourth } } }
          - priority: 1
            lb_endpoints: [*first]
    - name: tables
      type: STRICT_DNS
      lbPolicy: MAGLEV
      maglevLbConfig: { tableSize: 65537 }
      commonLbConfig:
        consistentHashingLbConfig: { useHostnameForHashing: true, hashBalanceFactor: 150 }
      lbSubsetConfig: { fallbackPolicy: ANY_ENDPOINT }
      outlierDetection: {}
      loadAssignment:
        clusterName: tables
        endpoints:
          - lbEndpoints:
              - endpoint: { hostname: one, address: { socketAddress: { address: a.example.com, portValue: 80 } } }
              - endpoint: { address: { socketAddress: { address: b.example.com, portValue: 81 } } }
    - name: typed
      type: STATIC
      load_balancing_policy:
        policies:
          - typed_extension_config:
              name: envoy.load_balancing_policies.ring_hash
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.load_balancing_policies.ring_hash.v3.RingHash
                minimum_ring_size: 1024
      load_assignment:
        endpoints:
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: 10.0.1.1, port_value: 80 } } }
    - name: names
      type: STRICT_DNS
      lb_policy: RING_HASH
      load_assignment:
        endpoints:
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: c.example.com, port_value: 80 } } }
    - name: managed
      type: EDS
      lb_policy: MAGLEV
    - name: turns
      type: STATIC
    - name: least
      lb_policy: LEAST_REQUEST
    - name: weighed
      lb_policy: RING_HASH
      common_lb_config: { locality_weighted_lb_config: {} }
      load_assignment:
        endpoints:
          - load_balancing_weight: 1
            lb_endpoints:
              - endpoint: { address: { socket_address: { address: 10.0.2.1, port_value: 80 } } }
              - endpoint: { address: { socket_address: { address: 10.0.2.2, port_value: 80 } } }
          - load_balancing_weight: 2
            lb_endpoints:
              - endpoint: { address: { socket_address: { address: 10.0.3.1, port_value: 80 } } }
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: 10.0.4.1, port_value: 80 } } }
    - name: other
      load_balancing_policy:
        policies:
          - typed_extension_config:
              typed_config: { "@type": type.googleapis.com/envoy.extensions.load_balancing_policies.random.v3.Random }
