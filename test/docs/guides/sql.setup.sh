start_node
euros() { echo "{\"amountMinor\":$1,\"currency\":\"EUR\"}"; }
# event CUSTOMER DATE TYPE DATA
event() { echo "{\"customerId\":\"$1\",\"occurredAt\":\"$2\",\"type\":\"$3\",\"data\":{$4}}"; }
# order CUSTOMER DATE ID AMOUNT ITEMS
order() { event "$1" "$2" order-placed "\"orderId\":\"$3\",\"itemCount\":1,\"total\":$(euros "$4"),\"items\":[$5]"; }
paid_order() {
  order "$@"
  event "$1" "$2" payment-received "\"orderId\":\"$3\",\"amount\":$(euros "$4")"
}
{
  event ana 2025-01-01 registered '"email":"ana@example.com"'
  event ana 2025-01-01 consent-given '"purpose":"email-marketing"'
  paid_order ana 2025-01-10 A-1 12000 '{"sku":"TEA","quantity":2},{"sku":"POT","quantity":1}'
  paid_order ana 2025-02-10 A-2 4550 '{"sku":"TEA","quantity":1}'
  event ana 2025-02-20 payment-refunded "\"orderId\":\"A-2\",\"amount\":$(euros 1000)"
  order ana 2025-03-10 A-3 900 '{"sku":"TEA","quantity":1}'
  event ana 2025-03-11 order-cancelled "\"orderId\":\"A-3\",\"itemCount\":1,\"total\":$(euros 900)"
  event ben 2025-01-01 registered '"email":"ben@example.com"'
  event ben 2025-01-01 consent-given '"purpose":"email-marketing"'
  paid_order ben 2025-01-20 B-1 5000 '{"sku":"POT","quantity":1}'
} >shop.jsonl
ringfold import shop.jsonl
ringfold append ana page-viewed '{"url":"/tea"}' --aggregate activity
ringfold append ana-guest registered '{"email":"ana@example.com"}'
ringfold link ana ana-guest
ringfold append ana traits-changed '{"traits":{"plan":"pro"}}'
