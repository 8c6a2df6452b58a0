sed -n '/^```ts file=wishlist.ts/,/^```$/{/^```/!p}' "$CLONE/docs/guides/write-a-model.md" >wishlist.ts
ln -s "$CLONE/node_modules/.bin/esbuild" node_modules/.bin/esbuild
start_node
