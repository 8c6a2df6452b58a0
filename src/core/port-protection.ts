/** What data ports can lack, as in `NodeView.portsLack`, with the remedy for each. */
const REMEDIES = { 'access control': 'See `ringfold help access`', TLS: 'Use --tls-cert and --tls-key' };

export const PORT_PROTECTIONS: readonly string[] = Object.keys(REMEDIES);

/** The warning of `ringfold status` and of a node's start. */
export function unprotectedText(nodes: string, lack: string): string {
  return `other machines can reach the data on ${nodes} without ${lack}. ${REMEDIES[lack as keyof typeof REMEDIES]}`;
}
