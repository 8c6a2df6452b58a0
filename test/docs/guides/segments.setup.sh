start_node
ringfold append ana registered '{"name":"Ana","email":"ana@example.com"}'
ringfold append ana consent-given '{"purpose":"email-marketing"}'
ringfold append ana order-placed '{"orderId":"1","itemCount":1,"total":{"amountMinor":14000,"currency":"EUR"}}' --occurred-at 2025-01-10T12:00:00Z
ringfold append ana payment-refunded '{"orderId":"1","amount":{"amountMinor":2000,"currency":"EUR"}}'
ringfold append ben registered '{"name":"Ben"}'
