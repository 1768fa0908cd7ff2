data: /tmp/apiary/hives.csv
drop: keeper,frames
groups: "6"
label: queen
listen: 127.0.0.1:5741
model: linear
name: ana
