/**
 * Describes a function by its syntax tree, without what formatters, compilers and bundlers change: the layout, the
 * spelling of literals, the names of local variables, and the way in which imports are reached. Clusters store hashes of
 * the result and refuse a node whose hashes differ, so later releases must compute the same one.
 */
import { type AnyNode, type Function as FunctionNode, type Pattern, parseExpressionAt } from 'acorn';
import { authorSource } from './fingerprint.js';
import { sourceTokens } from './source-tokens.js';

const OPTIONS = {
  ecmaVersion: 'latest',
  allowImportExportEverywhere: true,
  allowSuperOutsideMethod: true,
  checkPrivateFields: false,
} as const;

/** The variables through which Babel, esbuild, TypeScript and Vite reach the exports of another module. */
const MODULE_VARIABLE = /^(?:_(?=\w)|import_|exports$)|_1$/;

/** The local variables in scope, each with its number. The parameters of the outermost function come first. */
type Locals = ReadonlyMap<string, number>;

export function functionShape(code: unknown): unknown {
  const source = authorSource(code);
  const parsed = parse(source) ?? parse(`{${source}}`);
  // A bound or native function has no source that could be parsed.
  if (parsed === undefined) return sourceTokens(source);
  const [method] = parsed.type === 'ObjectExpression' ? parsed.properties : [];
  return shapeOf(method?.type === 'Property' ? method.value : parsed, new Map());
}

/** Whether a function may read a field of its parameter at this position, or hands that parameter on. */
export function mayRead(code: unknown, position: number, field: string): boolean {
  const [kind, parameters, body] = functionShape(code) as [string, unknown[], unknown];
  if (kind !== '=>' || JSON.stringify(parameters).includes('"RestElement"')) return true;
  if (JSON.stringify(body).includes('"arguments"]')) return true;
  const parameter = JSON.stringify(parameters[position] ?? []);
  if (!parameter.startsWith('"#'))
    return parameter.includes(`[":","${field}"`) || /\[":",\[|^\[\["left"/.test(parameter);
  const otherField = new RegExp(`\\["\\.",${parameter},"(?!${field}")`, 'g');
  return JSON.stringify(body).replace(otherField, '').includes(parameter);
}

function parse(source: string): AnyNode | undefined {
  try {
    return parseExpressionAt(`(${source}\n)`, 0, OPTIONS);
  } catch {
    return undefined;
  }
}

function shapeOf(node: AnyNode, outer: Locals): unknown {
  const locals = withLocals(outer, blockNames(node));
  const shape = (child: AnyNode) => shapeOf(child, locals);
  switch (node.type) {
    case 'Identifier':
      return locals.has(node.name) ? `#${locals.get(node.name)}` : node.name;
    case 'Literal':
      return ['literal', node.regex ?? node.bigint ?? node.value];
    case 'TemplateElement':
      return node.value.cooked ?? node.value.raw;
    case 'Property': {
      const { key } = node;
      const name = key.type === 'Identifier' ? key.name : String(Object(key).value);
      return [':', node.computed ? [shape(key)] : name, shape(node.value)];
    }
    case 'MemberExpression': {
      const object = shape(node.object);
      if (node.computed || node.property.type !== 'Identifier') break;
      const { name } = node.property;
      if (typeof object === 'string' && MODULE_VARIABLE.test(object))
        return name === 'default' ? `${object.replace(MODULE_VARIABLE, '')}_default` : name;
      return [node.optional ? '?.' : '.', object, name];
    }
    case 'SequenceExpression': {
      // Compilers call an imported function as `(0, module.name)(…)`.
      const [first, callee, more] = node.expressions;
      if (first!.type !== 'Literal' || more !== undefined) break;
      const isNamed = callee?.type === 'MemberExpression' && !callee.computed;
      return isNamed && Object(callee.property).name !== 'default'
        ? shapeOf(callee.property, new Map())
        : shape(callee!);
    }
    case 'UnaryExpression':
      if (node.operator === 'void' && node.argument.type === 'Literal') return 'undefined';
      break;
    case 'BlockStatement':
      if (node.body.length === 1) return shape(node.body[0]!);
      break;
    case 'ArrowFunctionExpression':
    case 'FunctionExpression':
    case 'FunctionDeclaration':
      return shapeOfFunction(node, locals);
  }
  // Empty fields are left out, because a later parser may add some.
  const fields = Object.entries(node).filter(
    ([name, value]) => !/^(?:start|end)$/.test(name) && String(value || ''),
  );
  const shapeOfField = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(shapeOfField) : isNode(value) ? shape(value) : value;
  return fields
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, value]) => [name, shapeOfField(value)]);
}

function shapeOfFunction({ id, params, body }: FunctionNode, outer: Locals): unknown {
  const locals = withLocals(outer, [...params.flatMap(boundNames), ...varNames(body)]);
  if (id && !locals.has(id.name)) locals.set(id.name, -1);
  const [only, other] = body.type === 'BlockStatement' ? body.body : [];
  const result =
    only?.type === 'ReturnStatement' && other === undefined && only.argument ? only.argument : body;
  return ['=>', params.map((one) => shapeOf(one, locals)), shapeOf(result, locals)];
}

function withLocals(outer: Locals, names: readonly string[]): Map<string, number> {
  const first = Math.max(-1, ...outer.values()) + 1;
  return new Map([...outer, ...[...new Set(names)].map((name, at) => [name, first + at] as const)]);
}

/** The variables that a function's body declares with `var`, without those of its inner functions. */
function varNames(node: unknown): string[] {
  if (Array.isArray(node)) return node.flatMap(varNames);
  if (!isNode(node) || 'params' in node) return [];
  return node.type === 'VariableDeclaration' && node.kind === 'var'
    ? node.declarations.flatMap(({ id }) => boundNames(id))
    : Object.values(node).flatMap(varNames);
}

/** The variables whose scope is this block, loop, `switch` or `catch`. */
function blockNames(node: AnyNode): string[] {
  if (node.type === 'CatchClause') return boundNames(node.param);
  const children =
    node.type === 'SwitchStatement'
      ? node.cases.flatMap(({ consequent }) => consequent)
      : Object.values(node).flat();
  return children.filter(isNode).flatMap((child) => {
    if (child.type === 'FunctionDeclaration') return boundNames(child.id);
    const isLexical = child.type === 'VariableDeclaration' && child.kind !== 'var';
    return isLexical && node.type !== 'SwitchCase'
      ? child.declarations.flatMap(({ id }) => boundNames(id))
      : [];
  });
}

function boundNames(pattern: Pattern | null | undefined): string[] {
  switch (pattern?.type) {
    case 'Identifier':
      return [pattern.name];
    case 'ObjectPattern':
      return pattern.properties.flatMap((one) => boundNames(one.type === 'Property' ? one.value : one));
    case 'ArrayPattern':
      return pattern.elements.flatMap(boundNames);
    case 'AssignmentPattern':
      return boundNames(pattern.left);
    case 'RestElement':
      return boundNames(pattern.argument);
    default:
      return [];
  }
}

function isNode(value: unknown): value is AnyNode {
  return typeof Object(value).type === 'string';
}
