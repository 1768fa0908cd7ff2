as: number
data: /tmp/apiary/ana.xlsx
model: tree
