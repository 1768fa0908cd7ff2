model: knn
