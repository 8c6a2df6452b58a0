# The node runs the first example of write-a-model.md, with the event that is appended there.
sed -n '/^```ts file=wishlist.ts/,/^```$/{/^```/!p}' "$CLONE/docs/guides/write-a-model.md" >wishlist.ts
start_node --model wishlist.ts
ringfold append c-1042 added '{"sku":"TEA-250"}' --aggregate wishlist
