data: /tmp/apiary/hives.csv
drop: keeper
here: "false"
label: queen
model: tree
name: mia
