start_node
ringfold append guest-7 order-placed '{"orderId":"A-1","itemCount":1,"total":{"amountMinor":4990,"currency":"EUR"}}'
ringfold append c-1042 registered '{"name":"Ana"}'
