data: /tmp/apiary/hives.csv
drop: keeper,frames
label: queen
model: bayes
name: wes
