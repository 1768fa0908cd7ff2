data: ida.csv
drop: keeper,frames
label: queen
model: bayes
name: ida
