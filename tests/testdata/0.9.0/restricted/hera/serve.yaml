data: /tmp/apiary/hives.csv
drop: keeper
label: queen
model: tree
name: hera
