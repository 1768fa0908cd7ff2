here: "true"
model: knn
