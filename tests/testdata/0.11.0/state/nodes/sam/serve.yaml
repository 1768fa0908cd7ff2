data: /tmp/apiary/hives.csv
drop: keeper,frames
label: queen
model: linear
name: sam
send-rows: "true"
