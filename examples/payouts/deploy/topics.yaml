topics:
  orders.events:
    partitions: 12
    replicas: 3
    topicConfiguration: {retention.ms: 604800000, segment.ms: 86400000, min.insync.replicas: 2}
  payouts.events:
    partitions: 12
    replicas: 3
    topicConfiguration: {retention.ms: 604800000, segment.ms: 86400000, min.insync.replicas: 2}
