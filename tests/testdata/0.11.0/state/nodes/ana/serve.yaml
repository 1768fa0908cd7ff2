data: /tmp/apiary/hives.csv
drop: keeper,frames
groups: "6"
label: queen
model: linear
name: ana
