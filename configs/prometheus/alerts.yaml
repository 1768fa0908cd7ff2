# Prometheus alert rules for Caucus. Each node makes its own metrics token, so give the team one:
# write the output of "openssl rand -hex 16" to a file, and start every node with --metrics-token-file.
# Then scrape every node, and load this file, in prometheus.yml:
#
#   rule_files: [alerts.yaml]
#   scrape_configs:
#     - job_name: caucus
#       authorization: {credentials_file: /etc/prometheus/caucus-token} # a copy of that file
#       dns_sd_configs: [{names: [voters.internal], type: A, port: 5001}]
#
# After a change, run: promtool test rules alerts_test.yaml
# See docs/reference/metrics.md.
groups:
  - name: caucus
    rules:
      # With static targets, remove a node from them when you retire it.
      - alert: CaucusNodeDown
        expr: up{job="caucus"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped. Check the process, and the metrics token."

      # A node whose DNS record has gone is no target, so only its teammates can report it. With several teams,
      # give each a label in its scrape configuration, and copy this rule for each.
      - alert: CaucusTeamAbsent
        expr: absent(up{job="caucus"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Prometheus finds no Caucus node. Check the processes, and the service discovery."

      - alert: CaucusNotJoined
        expr: caucus_joined == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not joined its team. caucus members says why."

      # A member that shut down gracefully has the state "left", so scaling down does not fire this.
      - alert: CaucusMemberOffline
        expr: caucus_members{state="offline"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $value }} of its teammates. caucus members names them."

      # Members that a request leaves out on purpose, as with "here": true, do not count.
      - alert: CaucusMinorityRounds
        expr: increase(caucus_rounds_total{status="minority"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has predicted with the votes of half of the members or fewer."

      - alert: CaucusVoteErrors
        expr: increase(caucus_votes_total{outcome="error"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The model of {{ $labels.member }} has failed to vote for {{ $labels.instance }}."

      # An app that answers with an error status abstains, since it may have refused only that row.
      # One that hangs has timeouts, while its node stays online.
      - alert: CaucusMemberOnlyAbstains
        expr: >-
          increase(caucus_votes_total{outcome=~"abstain|timeout|busy"}[10m]) >= 5
          unless ignoring(outcome) increase(caucus_votes_total{outcome="ok"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.member }} no longer votes for {{ $labels.instance }} ({{ $labels.outcome }}). caucus doctor on its node says why."

      - alert: CaucusModelOverloaded
        expr: increase(caucus_model_shed_requests_total[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has refused requests, because its model was busy."

      - alert: CaucusInvalidGossip
        expr: increase(caucus_gossip_records_total{result="invalid"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has dropped invalid gossip records. --log-level debug names the sender."
