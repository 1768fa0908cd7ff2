data: /tmp/tea/tea.csv
drop: taster,minutes
groups: "6"
label: taste
listen: 127.0.0.1:5741
model: linear
name: ana
