data: /tmp/apiary/slow.csv
drop: keeper
label: queen
lend: "true"
model: tree
name: ivy
