start_node
ringfold append c-1042 registered '{"name":"Ana","email":"ana@example.com"}'
ringfold append c-1042 page-viewed '{"path":"/tea"}' --aggregate activity
ringfold values c-1042 cart --set '["tea"]'
ringfold backup backups/monday
