# Settings of the service "knn" in docker-compose.yml. All keys: docs/reference/settings.md.
# Environment variables take precedence: CAUCUS_DATA=titanic.csv overrides "data:".
model: knn
name: knn
for: anyone
listen: :5001
join: [http://randforest:5000, http://svm:5002]
token-file: /shared/token
