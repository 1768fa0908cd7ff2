data: /tmp/bread/bread.csv
drop: minutes
groups: "6"
here: "true"
label: shape
listen: 127.0.0.1:5741
model: linear
name: ana
