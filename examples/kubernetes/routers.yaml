# Three routers that use the etcd from etcd.yaml. See docs/reference/installation.md.
apiVersion: v1
kind: Secret
metadata: { name: clockwise }
stringData:
  # Replace the token with a random secret, and the password hash with the output of: clockwise password
  server.yaml: |
    clockwise: 1
    admin:
      address: 0.0.0.0:7070
      token: REPLACE
      tls: { certificate: /etc/clockwise-tls/tls.crt, key: /etc/clockwise-tls/tls.key }
    drain: 10s
    clusters:
      - name: cache
        listen: 0.0.0.0:7379
        topology: etcd://etcd-0.etcd,etcd-1.etcd,etcd-2.etcd/clockwise/cache
        users: [{ name: default, password: REPLACE }]
        tls: { certificate: /etc/clockwise-tls/tls.crt, key: /etc/clockwise-tls/tls.key }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: clockwise }
spec:
  replicas: 3
  selector: { matchLabels: { app: clockwise } }
  template:
    metadata: { labels: { app: clockwise, clockwise-store: client } }
    spec:
      # Longer than the preStop delay plus the drain time.
      terminationGracePeriodSeconds: 30
      securityContext: { runAsNonRoot: true, fsGroup: 10001 }
      containers:
        - name: router
          image: CLOCKWISE_IMAGE
          args: [up, -c, /etc/clockwise/server.yaml, --log, json]
          env: [{ name: CLOCKWISE_JAVA_OPTS, value: -Xmx256m }]
          # The state volume holds the spool, of up to 4 GiB.
          resources: { requests: { cpu: 1, memory: 768Mi, ephemeral-storage: 5Gi }, limits: { memory: 768Mi } }
          ports: [{ name: redis, containerPort: 7379 }, { name: admin, containerPort: 7070 }]
          livenessProbe: { httpGet: { path: /livez, port: admin, scheme: HTTPS }, initialDelaySeconds: 10, timeoutSeconds: 3 }
          readinessProbe: { httpGet: { path: /readyz, port: admin, scheme: HTTPS }, periodSeconds: 5, timeoutSeconds: 3 }
          # Keeps accepting clients until the Service has stopped sending new connections to this pod.
          lifecycle: { preStop: { exec: { command: [sleep, "10"] } } }
          volumeMounts:
            - { name: config, mountPath: /etc/clockwise, readOnly: true }
            - { name: tls, mountPath: /etc/clockwise-tls, readOnly: true }
            - { name: state, mountPath: /var/lib/clockwise }
      volumes:
        - { name: config, secret: { secretName: clockwise } }
        - { name: tls, secret: { secretName: clockwise-tls } }
        - { name: state, emptyDir: {} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: clockwise }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: clockwise } }
---
apiVersion: v1
kind: Service
metadata: { name: clockwise }
spec:
  selector: { app: clockwise }
  ports: [{ name: redis, port: 7379 }]
  # A Celery worker can lose a job if a restart closes only some of its connections.
  sessionAffinity: ClientIP
