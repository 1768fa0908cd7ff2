data: /tmp/apiary/hives.csv
drop: keeper
groups: "8"
label: queen
members-only: "true"
model: tree
name: mona
