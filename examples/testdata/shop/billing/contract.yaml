apiVersion: evctl/v1
kind: Service
metadata: {name: billing, owner: "@billing"}
spec:
  consumes: [{topic: orders, events: {order.paid: [1]}, reads: [/total]}]
