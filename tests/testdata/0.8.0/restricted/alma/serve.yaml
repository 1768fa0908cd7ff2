answers: /tmp/apiary/new.csv
data: /tmp/apiary/hives.csv
drop: keeper
label: queen
lend: "true"
model: tree
name: alma
