/** Formats a path into a value as a program would write it: `items[0].price`, `["first name"]`. */
export function jsonPath(fields: readonly PropertyKey[]): string {
  let path = '';
  for (const field of fields) {
    const name = String(field);
    if (typeof field === 'number') path += `[${name}]`;
    else if (!/^[\w$]+$/.test(name)) path += `[${JSON.stringify(name)}]`;
    else path += path === '' ? name : `.${name}`;
  }
  return path;
}
