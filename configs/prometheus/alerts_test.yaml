# Run: promtool test rules alerts_test.yaml
# A check without exp_alerts expects that the alert does not fire.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a node that cannot be scraped fires, unless it is only restarting
    interval: 1m
    input_series:
      - series: 'up{job="caucus", instance="ana"}'
        values: 1 0x60
      - series: 'up{job="caucus", instance="bo"}'
        values: 1 1 1 1 1 1 1 1 0 0 0 1x60
      - series: 'up{job="other", instance="cy"}'
        values: 0x60
    alert_rule_test:
      - eval_time: 10m
        alertname: CaucusNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: caucus, instance: ana}
            exp_annotations:
              summary: "ana cannot be scraped. Check the process, and the metrics token."

  - name: a team that vanishes from DNS fires after five minutes, and not while one node remains
    interval: 1m
    input_series:
      - series: 'up{job="caucus", instance="ana"}'
        values: 1x10 stale
      - series: 'up{job="caucus", instance="bo"}'
        values: 1x20 stale _x9 1x5
      - series: 'up{job="other", instance="cy"}'
        values: 1x40
    alert_rule_test:
      - eval_time: 20m
        alertname: CaucusTeamAbsent
      - eval_time: 24m
        alertname: CaucusTeamAbsent
      - eval_time: 27m
        alertname: CaucusTeamAbsent
        exp_alerts:
          - exp_labels: {severity: critical, job: caucus}
            exp_annotations:
              summary: "Prometheus finds no Caucus node. Check the processes, and the service discovery."
      - eval_time: 32m
        alertname: CaucusTeamAbsent

  - name: a failed join fires after five minutes, until the node joins
    interval: 1m
    input_series:
      - series: 'caucus_joined{instance="ana"}'
        values: 0x30 1x5
    alert_rule_test:
      - eval_time: 4m
        alertname: CaucusNotJoined
      - eval_time: 30m
        alertname: CaucusNotJoined
        exp_alerts:
          - exp_labels: {severity: critical, instance: ana}
            exp_annotations:
              summary: "ana has not joined its team. caucus members says why."
      - eval_time: 32m
        alertname: CaucusNotJoined

  - name: an offline member fires after five minutes, for the whole outage
    interval: 1m
    input_series:
      - series: 'caucus_members{instance="ana", state="offline"}'
        values: 0 1x120 0x5
    alert_rule_test:
      - eval_time: 4m
        alertname: CaucusMemberOffline
      - eval_time: 2h
        alertname: CaucusMemberOffline
        exp_alerts:
          - exp_labels: {severity: warning, instance: ana, state: offline}
            exp_annotations:
              summary: "ana cannot reach 1 of its teammates. caucus members names them."
      - eval_time: 2h3m
        alertname: CaucusMemberOffline

  - name: scaling down does not fire
    interval: 1m
    input_series:
      - series: 'caucus_members{instance="ana", state="offline"}'
        values: 0x60
      - series: 'caucus_members{instance="ana", state="left"}'
        values: 0 2x60
    alert_rule_test:
      - eval_time: 30m
        alertname: CaucusMemberOffline

  - name: the first minority round fires
    interval: 1m
    input_series:
      - series: 'caucus_rounds_total{instance="ana", status="minority"}'
        values: 0x4 1x30
      - series: 'caucus_rounds_total{instance="ana", status="partial"}'
        values: 0+1x30
    alert_rule_test:
      - eval_time: 4m
        alertname: CaucusMinorityRounds
      - eval_time: 6m
        alertname: CaucusMinorityRounds
        exp_alerts:
          - exp_labels: {severity: critical, instance: ana, status: minority}
            exp_annotations:
              summary: "ana has predicted with the votes of half of the members or fewer."
      - eval_time: 20m
        alertname: CaucusMinorityRounds

  - name: the first failed vote fires, and abstentions do not
    interval: 1m
    input_series:
      - series: 'caucus_votes_total{instance="ana", member="bo", outcome="error"}'
        values: 0x4 1x30
      - series: 'caucus_votes_total{instance="ana", member="bo", outcome="abstain"}'
        values: 0+1x30
    alert_rule_test:
      - eval_time: 4m
        alertname: CaucusVoteErrors
      - eval_time: 6m
        alertname: CaucusVoteErrors
        exp_alerts:
          - exp_labels: {severity: warning, instance: ana, member: bo, outcome: error}
            exp_annotations:
              summary: "The model of bo has failed to vote for ana."
      - eval_time: 20m
        alertname: CaucusVoteErrors

  - name: abstentions fire only without any vote
    interval: 1m
    input_series:
      - series: 'caucus_votes_total{instance="ana", member="bo", outcome="ok"}'
        values: 0+1x10 10x20
      - series: 'caucus_votes_total{instance="ana", member="bo", outcome="abstain"}'
        values: 0+1x30
    alert_rule_test:
      - eval_time: 15m
        alertname: CaucusMemberOnlyAbstains
      - eval_time: 25m
        alertname: CaucusMemberOnlyAbstains
        exp_alerts:
          - exp_labels: {severity: warning, instance: ana, member: bo, outcome: abstain}
            exp_annotations:
              summary: "bo no longer votes for ana (abstain). caucus doctor on its node says why."

  - name: a model that hangs or is always busy fires, and one that is sometimes late does not
    interval: 1m
    input_series:
      - series: 'caucus_votes_total{instance="ana", member="bo", outcome="ok"}'
        values: 0+1x10 10x20
      - series: 'caucus_votes_total{instance="ana", member="bo", outcome="timeout"}'
        values: 0x10 1+1x20
      - series: 'caucus_votes_total{instance="ana", member="cy", outcome="ok"}'
        values: 0x30
      - series: 'caucus_votes_total{instance="ana", member="cy", outcome="busy"}'
        values: 0+1x30
      - series: 'caucus_votes_total{instance="ana", member="di", outcome="ok"}'
        values: 0+1x30
      - series: 'caucus_votes_total{instance="ana", member="di", outcome="timeout"}'
        values: 0+1x30
    alert_rule_test:
      - eval_time: 25m
        alertname: CaucusMemberOnlyAbstains
        exp_alerts:
          - exp_labels: {severity: warning, instance: ana, member: bo, outcome: timeout}
            exp_annotations:
              summary: "bo no longer votes for ana (timeout). caucus doctor on its node says why."
          - exp_labels: {severity: warning, instance: ana, member: cy, outcome: busy}
            exp_annotations:
              summary: "cy no longer votes for ana (busy). caucus doctor on its node says why."

  - name: the first refused request fires
    interval: 1m
    input_series:
      - series: 'caucus_model_shed_requests_total{instance="ana"}'
        values: 0x4 1x30
    alert_rule_test:
      - eval_time: 4m
        alertname: CaucusModelOverloaded
      - eval_time: 6m
        alertname: CaucusModelOverloaded
        exp_alerts:
          - exp_labels: {severity: warning, instance: ana}
            exp_annotations:
              summary: "ana has refused requests, because its model was busy."
      - eval_time: 20m
        alertname: CaucusModelOverloaded

  - name: the first invalid record fires, and duplicates do not
    interval: 1m
    input_series:
      - series: 'caucus_gossip_records_total{instance="ana", result="invalid"}'
        values: 0x4 1x30
      - series: 'caucus_gossip_records_total{instance="ana", result="duplicate"}'
        values: 0+1x30
    alert_rule_test:
      - eval_time: 4m
        alertname: CaucusInvalidGossip
      - eval_time: 6m
        alertname: CaucusInvalidGossip
        exp_alerts:
          - exp_labels: {severity: warning, instance: ana, result: invalid}
            exp_annotations:
              summary: "ana has dropped invalid gossip records. --log-level debug names the sender."
      - eval_time: 20m
        alertname: CaucusInvalidGossip
