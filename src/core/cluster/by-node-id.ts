export function byNodeId(one: { readonly nodeId: string }, other: { readonly nodeId: string }): number {
  return one.nodeId < other.nodeId ? -1 : 1;
}
