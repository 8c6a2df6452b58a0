start_node
ringfold append ana registered '{"name":"Ana","email":"ana@example.com"}'
ringfold append ana consent-given '{"purpose":"email-marketing"}'
ringfold append ana payment-received '{"amount":{"amountMinor":12000,"currency":"EUR"}}'
ringfold append ben registered '{"name":"Ben"}'
