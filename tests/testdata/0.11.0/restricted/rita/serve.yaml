data: /tmp/apiary/hives.csv
drop: keeper
groups: "8"
here: "true"
label: queen
members-only: "true"
model: tree
name: rita
