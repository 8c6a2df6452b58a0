cp "$CLONE/examples/shop/orders.csv" .
start_node
