# Settings of the service "svm" in docker-compose.yml. All keys: docs/reference/settings.md.
# Environment variables take precedence: CAUCUS_DATA=titanic.csv overrides "data:".
model: svm
name: svm
for: anyone
listen: :5002
join: [http://knn:5001, http://randforest:5000]
token-file: /shared/token
