version: 1
exceptions:
  - id: EX-2026-001
    rules: [rfc/obx-001]
    match: {service: orders}
    reason: the analysis of Go code is not part of this repository's gate yet
    owner: "@orders"
    filed_at: 2026-11-20
    decision: approved
    decided_at: 2026-11-25
    approver: "@platform"
    expires_at: 2027-06-30
