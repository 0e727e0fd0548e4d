# Istio retries twice by default, on top of the caller's own retries.
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: billing}
spec:
  hosts: [billing]
  http:
    - timeout: 10s
      retries: {attempts: 0}
      route: [{destination: {host: billing}}]
