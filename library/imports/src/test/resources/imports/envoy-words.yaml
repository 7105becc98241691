static_resources:
  clusters:
    - name: small
      lb_policy: RING_HASH
      conect_timeout: 1s
      health_checks: []
      ring_hash_lb_config: { minimum_ring_size: 10, maximum_ring_size: 20, hash_functoin: XX_HASH }
      common_lb_config:
        healthy_panic_threshold: { value: 0 }
        locality_config: {}
        consistent_hashing_lb_config: { use_hostname: true }
      load_assignment:
        cluster_name: small
        named_endpoints: {}
        endpoints:
          - priorty: 1
            lb_endpoints:
              - endpoint: { address: { socket_address: { address: 10.0.0.1, port_value: 80 } }, hostnam: a }
                load_balancing_wieght: 3
              - endpoint: { address: { socket_address: { address: 10.0.0.2, port_value: 80 } } }
    - name: table
      lb_policy: MAGLEV
      maglev_lb_config: { tableSize: 65537, prime: true }
      load_assignment:
        endpoints:
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: 10.0.0.1, port_value: 80 } } }
