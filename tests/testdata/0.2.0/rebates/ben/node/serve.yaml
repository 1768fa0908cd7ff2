as: number
data: /tmp/apiary/ben.xlsx
lend: "true"
model: tree
