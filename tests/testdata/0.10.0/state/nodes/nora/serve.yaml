drop: keeper
groups: "8"
here: "true"
members-only: "true"
model: knn
