# Settings of the service "randforest" in docker-compose.yml. All keys: docs/reference/settings.md.
# Environment variables take precedence: CAUCUS_DATA=titanic.csv overrides "data:".
model: randforest
name: randforest
for: anyone
listen: :5000
join: [http://knn:5001, http://svm:5002]
token-file: /shared/token
