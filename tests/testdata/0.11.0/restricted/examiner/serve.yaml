data: /tmp/apiary/course.csv
drop: grower
label: blooms
model: tree
name: examiner
test: /tmp/apiary/exam.csv
