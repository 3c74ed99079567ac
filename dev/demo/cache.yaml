# This StatefulSet runs in the demo's cluster, and has a mistake.
# Each npm start writes this file again.
apiVersion: v1
kind: Service
metadata:
  name: cache
  namespace: shop
spec:
  clusterIP: None
  selector:
    app: cache
  ports:
    - name: memcache
      port: 11211
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: cache
  namespace: shop
spec:
  serviceName: cache
  replicas: 2
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: cache
  template:
    metadata:
      labels:
        app: cache
    spec:
      nodeSelector:
        simulated: 'true'
      containers:
        - name: memcached
          image: memcached:1.6.39
          ports:
            - name: memcache
              containerPort: 11211
          readinessProbe:
            tcpSocket:
              port: memcache
          resources:
            requests:
              cpu: 16
              memory: 128Mi
            limits:
              memory: 128Mi
