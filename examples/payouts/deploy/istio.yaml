# Only the client, which holds the idempotency key, retries. Istio's default is two retries.
apiVersion: networking.istio.io/v1
kind: VirtualService
metadata: {name: payouts}
spec:
  hosts: [payouts]
  http:
    - timeout: 10s
      retries: {attempts: 0}
      route: [{destination: {host: payouts}}]
