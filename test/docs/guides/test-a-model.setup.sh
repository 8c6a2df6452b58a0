cp "$CLONE/examples/shop/stamp-card.js" .
