<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="evctl rfc" tests="69" failures="7" errors="2">
  <testsuite name="shop" tests="69" failures="7" errors="2" skipped="54">
    <testcase classname="requirements" name="1. Idempotency keys">
      <failure message="fails: KEY-001: POST /pay has no Idempotency-Key header; declare it as a required parameter"></failure>
    </testcase>
    <testcase classname="requirements" name="2. Idempotency records">
      <failure message="fails: KEY-001: no operation takes a key; meet requirement 1 first"></failure>
    </testcase>
    <testcase classname="requirements" name="3. Calls to other systems">
      <failure message="fails: KEY-001: no operation takes a key; meet requirement 1 first"></failure>
    </testcase>
    <testcase classname="requirements" name="4. Retries">
      <skipped message="no evidence yet: RTY-001: only declared: only the layers that create an idempotency key retry; give evctl the code or configuration that shows it"></skipped>
    </testcase>
    <testcase classname="requirements" name="5. Publishing events">
      <skipped message="not applicable"></skipped>
    </testcase>
    <testcase classname="requirements" name="6. Consumers">
      <failure message="fails: CON-002: consumer of jobs declares no dedupe"></failure>
    </testcase>
    <testcase classname="requirements" name="7. Metrics">
      <skipped message="no evidence yet: OBS-001: gone.txt cannot be read"></skipped>
    </testcase>
    <testcase classname="requirements" name="operation pay">
      <failure message="fails: KEY-001: POST /pay has no Idempotency-Key header; declare it as a required parameter"></failure>
    </testcase>
    <testcase classname="requirements" name="operation note">
      <skipped message="fails: KEY-001: POST /note has no Idempotency-Key header; declare it as a required parameter"></skipped>
    </testcase>
    <testcase classname="rfc/key-001" name="KEY-001 shop pay">
      <failure message="shop/openapi.yaml:3:10: POST /pay has no Idempotency-Key header; declare it as a required parameter"></failure>
    </testcase>
    <testcase classname="rfc/key-001" name="KEY-001 shop note">
      <system-out>fail: shop/openapi.yaml:4:11: POST /note has no Idempotency-Key header; declare it as a required parameter; becomes an error after 2027-03-31</system-out>
    </testcase>
    <testcase classname="rfc/key-002" name="KEY-002 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-002" name="KEY-002 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-004" name="KEY-004 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-004" name="KEY-004 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-005" name="KEY-005 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-005" name="KEY-005 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-006" name="KEY-006 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-006" name="KEY-006 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-008" name="KEY-008 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-008" name="KEY-008 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-010" name="KEY-010 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-010" name="KEY-010 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-011" name="KEY-011 shop">
      <skipped message="not applicable: shop/contract.yaml:10:3: the fingerprint check is disabled for no client"></skipped>
    </testcase>
    <testcase classname="rfc/key-013" name="KEY-013 shop app\x1b[31m|`x`">
      <skipped message="no evidence yet: shop/contract.yaml:9:13: client app\x1b[31m|`x` declares no retryHorizon"></skipped>
    </testcase>
    <testcase classname="rfc/key-014" name="KEY-014 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/key-014" name="KEY-014 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/rec-001" name="REC-001 shop">
      <skipped message="no evidence yet: shop/contract.yaml:10:3: the contract names no record table; set idempotency.record.table, or for Redis idempotency.record.store"></skipped>
    </testcase>
    <testcase classname="rfc/rec-002" name="REC-002 shop">
      <skipped message="no evidence yet: shop/contract.yaml:10:3: the contract names no record table; set idempotency.record.table, or for Redis idempotency.record.store"></skipped>
    </testcase>
    <testcase classname="rfc/rec-004" name="REC-004 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/rec-004" name="REC-004 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/rec-005" name="REC-005 shop">
      <skipped message="no evidence yet: shop/contract.yaml:10:3: no code was analysed; run evctl probe and name its file in probe.evidence, or list in spec.evidence the SARIF of an analyzer that checks REC-005"></skipped>
    </testcase>
    <testcase classname="rfc/rec-010" name="REC-010 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/rec-010" name="REC-010 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/rec-013" name="REC-013 shop">
      <skipped message="no evidence yet: shop/contract.yaml:10:3: no statement that prunes the records was found; delete them by age in a function of the database or in Go code, or list in spec.evidence the SARIF of an analyzer that checks REC-013"></skipped>
    </testcase>
    <testcase classname="rfc/drv-001" name="DRV-001 shop">
      <skipped message="no evidence yet: shop/contract.yaml:6:3: no code was analysed; run evctl probe and name its file in probe.evidence, or list in spec.evidence the SARIF of an analyzer that checks DRV-001"></skipped>
    </testcase>
    <testcase classname="rfc/drv-003" name="DRV-003 shop pay">
      <skipped message="not applicable: shop/openapi.yaml:3:10: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/drv-003" name="DRV-003 shop note">
      <skipped message="not applicable: shop/openapi.yaml:4:11: the operation has no Idempotency-Key header; see KEY-001"></skipped>
    </testcase>
    <testcase classname="rfc/drv-005" name="DRV-005 shop">
      <skipped message="not applicable: shop/contract.yaml:6:3: the contract declares no call with a side effect"></skipped>
    </testcase>
    <testcase classname="rfc/rty-001" name="RTY-001 shop">
      <system-out>pass, declared: shop/contract.yaml:8:3: only the layers that create an idempotency key retry</system-out>
    </testcase>
    <testcase classname="rfc/rty-007" name="RTY-007 shop app\x1b[31m|`x`">
      <skipped message="no evidence yet: shop/contract.yaml:9:13: client app\x1b[31m|`x` declares no retryBudget"></skipped>
    </testcase>
    <testcase classname="rfc/rty-008" name="RTY-008 shop">
      <skipped message="no evidence yet: shop/contract.yaml:6:3: no code was analysed; run evctl probe and name its file in probe.evidence, or list in spec.evidence the SARIF of an analyzer that checks RTY-008"></skipped>
    </testcase>
    <testcase classname="rfc/env-002" name="ENV-002 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the service publishes no events"></skipped>
    </testcase>
    <testcase classname="rfc/obx-001" name="OBX-001 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the contract declares nothing that the clause applies to"></skipped>
    </testcase>
    <testcase classname="rfc/rly-001" name="RLY-001 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: no publication promises order by aggregate"></skipped>
    </testcase>
    <testcase classname="rfc/rly-002" name="RLY-002 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the contract declares nothing that the clause applies to"></skipped>
    </testcase>
    <testcase classname="rfc/rly-003" name="RLY-003 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the contract declares nothing that the clause applies to"></skipped>
    </testcase>
    <testcase classname="rfc/rly-006" name="RLY-006 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the service publishes no events"></skipped>
    </testcase>
    <testcase classname="rfc/cdc-003" name="CDC-003 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: no topic is published by change data capture"></skipped>
    </testcase>
    <testcase classname="rfc/cdc-007" name="CDC-007 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: no topic is published by change data capture"></skipped>
    </testcase>
    <testcase classname="rfc/top-001" name="TOP-001 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the service publishes no events"></skipped>
    </testcase>
    <testcase classname="rfc/con-002" name="CON-002 shop jobs">
      <failure message="shop/contract.yaml:11:14: consumer of jobs declares no dedupe (see rfc/con-003)"></failure>
    </testcase>
    <testcase classname="rfc/con-003" name="CON-003 shop jobs">
      <skipped message="waived: shop/contract.yaml:11:14: consumer of jobs has side effects but declares no dedupe; use an inbox, a high-water mark or a state guard (EX-2026-001 approved)"></skipped>
    </testcase>
    <testcase classname="rfc/con-003" name="CON-003 shop late">
      <system-out>warn: shop/contract.yaml:11:123: consumer of late keeps dedupe records for 7d, but the topic keeps events for 7d plus one open segment; want 8d</system-out>
    </testcase>
    <testcase classname="rfc/con-004" name="CON-004 shop late">
      <skipped message="no evidence yet: shop/contract.yaml:11:101: the contract names no table"></skipped>
    </testcase>
    <testcase classname="rfc/con-011" name="CON-011 shop jobs">
      <skipped message="no evidence yet: shop/contract.yaml:11:14: run evctl probe kafka://BROKER, and name its file in fullReplayTest.evidence"></skipped>
    </testcase>
    <testcase classname="rfc/con-011" name="CON-011 shop late">
      <skipped message="no evidence yet: shop/contract.yaml:11:50: run evctl probe kafka://BROKER, and name its file in fullReplayTest.evidence"></skipped>
    </testcase>
    <testcase classname="rfc/dlq-001" name="DLQ-001 shop jobs">
      <skipped message="no evidence yet: shop/contract.yaml:11:14: the probe sends no poison event; list in spec.evidence the SARIF of an analyzer that checks DLQ-001"></skipped>
    </testcase>
    <testcase classname="rfc/dlq-001" name="DLQ-001 shop late">
      <skipped message="no evidence yet: shop/contract.yaml:11:50: the probe sends no poison event; list in spec.evidence the SARIF of an analyzer that checks DLQ-001"></skipped>
    </testcase>
    <testcase classname="rfc/rpl-001" name="RPL-001 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: org.replay-requests lists no request for the service&#39;s topics"></skipped>
    </testcase>
    <testcase classname="rfc/reg-001" name="REG-001 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the service publishes no events"></skipped>
    </testcase>
    <testcase classname="rfc/reg-003" name="REG-003 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the contract declares nothing that the clause applies to"></skipped>
    </testcase>
    <testcase classname="rfc/mrg-001" name="MRG-001 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: no record store spans regions"></skipped>
    </testcase>
    <testcase classname="rfc/obs-001" name="OBS-001 shop">
      <error message="shop/contract.yaml:7:3: gone.txt cannot be read"></error>
    </testcase>
    <testcase classname="rfc/obs-002" name="OBS-002 shop">
      <error message="shop/contract.yaml:7:3: gone.txt cannot be read (see rfc/obs-001)"></error>
    </testcase>
    <testcase classname="rfc/exc-001" name="EXC-001 shop EX-2026-001">
      <system-out>pass, declared: evctl.exceptions.yaml:3:5: filed by me, approved</system-out>
    </testcase>
    <testcase classname="rfc/exc-002" name="EXC-002 shop EX-2026-001">
      <system-out>pass, declared: evctl.exceptions.yaml:3:5: 1 business days</system-out>
    </testcase>
    <testcase classname="rfc/exc-003" name="EXC-003 shop EX-2026-001">
      <system-out>pass, declared: evctl.exceptions.yaml:3:5: valid until 2027-06-30</system-out>
    </testcase>
    <testcase classname="rfc/lck-001" name="LCK-001 shop">
      <skipped message="not applicable: shop/contract.yaml:4:1: the contract declares nothing that the clause applies to"></skipped>
    </testcase>
  </testsuite>
</testsuites>
