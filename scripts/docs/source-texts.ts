/**
 * Reads texts from source code without running it. Most warnings are private constants or are built inside a function,
 * so a generator cannot import them.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseAst } from 'rolldown/parseAst';
import { type ESTree, Visitor } from 'rolldown/utils';

/** Replaces each part of a text that is known only at run time. */
export const UNKNOWN = '…';

/** The fields of an object literal, or the members of a class. */
export type Fields = ReadonlyMap<string, ESTree.Node>;

/** A node, with the file in which its names are looked up. */
export interface Placed {
  readonly file: SourceFile;
  readonly node: ESTree.Node;
}

export class SourceFile {
  readonly path: string;
  readonly objects: Fields[] = [];
  readonly #variables: ESTree.VariableDeclarator[] = [];
  readonly #importPaths = new Map<string, string>();

  constructor(path: string, source = readFileSync(path, 'utf8')) {
    this.path = path;
    new Visitor({
      ObjectExpression: ({ properties }) => this.objects.push(fieldsOf(properties)),
      ClassBody: ({ body }) => this.objects.push(fieldsOf(body)),
      VariableDeclarator: (node) => this.#variables.push(node),
      ImportDeclaration: ({ specifiers, source: { value } }) => {
        if (!value.startsWith('.')) return;
        const target = join(dirname(path), value.replace(/\.js$/, '.ts'));
        for (const { local } of specifiers) this.#importPaths.set(local.name, target);
      },
    }).visit(parseAst(source, { lang: 'ts' }));
  }

  /** Finds a constant of this file or an imported one. `message` means the last such variable before its use. */
  definitionOf({ name, start }: { name: string; start: number }): Placed | undefined {
    const isConstant = /^[A-Z]/.test(name);
    if (!isConstant && name !== 'message') return undefined;
    const node = this.#variables.findLast(
      ({ id, end }) => id.type === 'Identifier' && id.name === name && (isConstant || end < start),
    )?.init;
    if (node) return { file: this, node };
    const path = this.#importPaths.get(name);
    return path === undefined ? undefined : new SourceFile(path).definitionOf({ name, start });
  }
}

function fieldsOf(members: readonly ESTree.Node[]): Fields {
  const fields = new Map<string, ESTree.Node>();
  for (const member of members) {
    if (!('key' in member && 'value' in member) || !member.value) continue;
    const { key, value } = member;
    if (key.type === 'Identifier') fields.set(key.name, value);
    if (key.type === 'Literal') fields.set(String(key.value), value);
  }
  return fields;
}

/** Returns the own fields of the object that a name or a literal stands for. Spread fields are left out. */
export function tableOf({ file, node }: Placed): Map<string, Placed> {
  if (node.type === 'TSAsExpression') return tableOf({ file, node: node.expression });
  const definition = node.type === 'Identifier' && file.definitionOf(node);
  if (definition) return tableOf(definition);
  const fields = node.type === 'ObjectExpression' ? fieldsOf(node.properties) : [];
  return new Map([...fields].map(([key, value]) => [key, { file, node: value }]));
}

/** Chooses the text for a lookup such as `TEXTS[code]`. */
export type Lookup = (table: ReadonlyMap<string, Placed>) => string;

/** Returns the text that an expression or a function produces. */
export function textOf({ file, node }: Placed, lookUp: Lookup = () => UNKNOWN): string {
  const inner = (part?: ESTree.Node | null) => (part ? textOf({ file, node: part }, lookUp) : UNKNOWN);
  const found = (placed?: Placed) => (placed ? textOf(placed) : UNKNOWN);
  switch (node.type) {
    case 'Literal':
      return String(node.value);
    case 'TemplateLiteral':
      return node.quasis
        .map(({ value, tail }, at) => `${value.cooked}${tail ? '' : inner(node.expressions[at])}`)
        .join('');
    case 'BinaryExpression':
      return node.operator === '+' ? inner(node.left) + inner(node.right) : UNKNOWN;
    case 'ArrowFunctionExpression':
    case 'FunctionExpression':
      return inner(node.body);
    case 'BlockStatement':
      return inner(node.body.find(({ type }) => type === 'ReturnStatement'));
    case 'ReturnStatement':
      return inner(node.argument);
    case 'Identifier':
      return found(file.definitionOf(node));
    case 'MemberExpression': {
      const table = tableOf({ file, node: node.object });
      if (node.computed) return table.size > 0 ? lookUp(table) : UNKNOWN;
      return found(table.get(node.property.name));
    }
    case 'CallExpression':
      return node.callee.type === 'Identifier' && node.callee.name === 'sentenceOf'
        ? `${inner(node.arguments[0])}: ${UNKNOWN}`
        : UNKNOWN;
    default:
      return UNKNOWN;
  }
}
