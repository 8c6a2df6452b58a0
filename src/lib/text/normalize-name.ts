/** Normalises a name by dropping case, accents, spaces and punctuation: `Order ID` and `order_id` are the same. */
export function plainWord(text: string): string {
  return text
    .normalize('NFKD')
    .toLowerCase()
    .replaceAll('#', 'number')
    .replaceAll('ß', 'ss')
    .replace(/[^\p{Letter}\p{Number}]/gu, '');
}
