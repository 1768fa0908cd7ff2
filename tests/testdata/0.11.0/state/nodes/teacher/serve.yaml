data: plants.csv
drop: grower
hand-out: "true"
model: auto
name: teacher
