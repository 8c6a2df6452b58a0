cp "$CLONE/examples/shop/orders.csv" .
