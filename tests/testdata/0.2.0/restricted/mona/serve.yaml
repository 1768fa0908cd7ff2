data: /tmp/apiary/hives.csv
drop: keeper
groups: "8"
label: queen
model: tree
name: mona
