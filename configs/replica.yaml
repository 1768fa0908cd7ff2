# Settings of the service "replica" in docker-compose.yml. Its name resolves to all of its containers.
for: anyone
listen: :5001
join: http://replica:5001
token-file: /shared/token
