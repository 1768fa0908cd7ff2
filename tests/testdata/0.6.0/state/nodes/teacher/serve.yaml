data: plants.csv
drop: grower
hand-out: "true"
label: blooms
model: linear
name: teacher
