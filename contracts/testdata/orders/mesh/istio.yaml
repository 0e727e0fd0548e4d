# Only clients retry. Istio would try three times where nothing is said.
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: orders}
spec:
  hosts: [orders]
  http:
    - timeout: 10s
      retries: {attempts: 0}
      route: [{destination: {host: orders.shop.svc.cluster.local}}]
---
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: acquirer}
spec:
  hosts: [acquirer]
  http:
    - timeout: 5s
      retries: {attempts: 0}
      route: [{destination: {host: acquirer}}]
