data: /tmp/apiary/hives.csv
drop: keeper,frames
label: queen
listen: 127.0.0.1:5753
model: bayes
name: jo
