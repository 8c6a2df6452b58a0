/** Reads from the source which calls of the table each entrance makes. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import * as ast from 'typescript/ast';
import {
  API,
  type Checker,
  type NodeHandle,
  type Project,
  SymbolFlags,
  type Type,
  type Symbol as TypeScriptSymbol,
} from 'typescript/sync';
import { CALLS, type CallName } from '../../src/api/calls.js';

const ROOT = join(import.meta.dirname, '../..');
/** It leaves out all packages, whose types take long to load and declare no call. */
const PROJECT = join(import.meta.dirname, 'offered-calls.tsconfig.json');
const CLIENT = 'src/client/';
const CALL_NAMES = Object.keys(CALLS) as CallName[];

export type Entrance = 'http' | 'node' | 'python' | 'commands';

export function offeredCalls(): Record<Entrance, ReadonlySet<CallName>> {
  const api = new API({ cwd: ROOT });
  try {
    const graph = new CallGraph(
      api.createSnapshot({ openProjects: [PROJECT] }).getConfiguredProject(PROJECT)!,
    );
    return {
      http: graph.callsFrom(['src/server/http/', 'src/wiring/http-ports.ts']),
      node: graph.callsFrom([CLIENT]),
      python: pythonCalls(),
      commands: graph.callsFrom(['src/cli/', 'src/tools/', 'src/main.ts']),
    };
  } finally {
    api.close();
  }
}

/** Python passes a method's name to `unary` or `stream`, maybe through `_pages`, or sets a field of `ExchangeCall`. */
function pythonCalls(): Set<CallName> {
  const directory = join(ROOT, 'clients', 'python', 'src', 'ringfold');
  const code = readdirSync(directory)
    .filter((name) => name.endsWith('.py'))
    .map((name) => readFileSync(join(directory, name), 'utf8'))
    .join('\n')
    .replace(/""".*?"""|^\s*#[^\n]*/gms, '');
  return new Set(
    CALL_NAMES.filter((name) => {
      const field = name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
      const byMethod = `\\.(unary|stream|_pages)\\(\\s*(Origin\\()?"${CALLS[name].methodName}"`;
      return new RegExp(`${byMethod}|ExchangeCall\\(\\s*${field}=`).test(code);
    }),
  );
}

/**
 * Follows names with the type checker, from some files through the Node.js client to the rows of the table. A name alone
 * would not do: `get` is also a method of every Map.
 */
class CallGraph {
  readonly #project: Project;
  readonly #checker: Checker;
  /** The client's methods, by each method of an interface or base class that they implement. */
  readonly #implementations = new Map<ast.Node, ast.Node[]>();
  /** The client's methods. They count where they are used, and not with the class or object that has them. */
  readonly #methods = new Set<ast.Node>();
  /** The names of the calls and of the client's declarations. The checker is asked about no others. */
  readonly #names = new Set<string>(CALL_NAMES);

  constructor(project: Project) {
    this.#project = project;
    this.#checker = project.checker;
    for (const file of this.#filesIn([CLIENT])) {
      for (const declaration of file.statements.flatMap(declarationsIn)) this.#addName(declaration);
      this.#addMethodsIn(file);
    }
  }

  /** @param paths files and directories, all of whose code counts */
  callsFrom(paths: readonly string[]): Set<CallName> {
    const calls = new Set<CallName>();
    const reached = new Set<ast.Node>(this.#filesIn(paths));
    const visit = (node: ast.Node, start: ast.Node): void => {
      if (ast.isTypeNode(node) || ast.isImportDeclaration(node) || ast.isInterfaceDeclaration(node)) return;
      if (node !== start && !ast.isSourceFile(start) && this.#methods.has(node)) return;
      if (isKindOfOwnerCall(node)) calls.add(node.text);
      for (const { name, declarations } of this.#symbolsUsedBy(node))
        for (const declaration of declarations) {
          if (isRowOfTable(name, declaration)) calls.add(name);
          else for (const code of this.#clientCodeOf(declaration)) reached.add(code);
        }
      node.forEachChild((child) => visit(child, start));
    };
    // The loop also gets the nodes that are added while it runs.
    for (const start of reached) visit(start, start);
    return calls;
  }

  #filesIn(paths: readonly string[]): ast.SourceFile[] {
    const { parsedCommandLine, program } = this.#project;
    return parsedCommandLine.fileNames
      .filter((file) => isIn(file, paths))
      .map((file) => program.getSourceFile(file)!);
  }

  #addName(declaration: ast.Node): void {
    const name = nameOf(declaration);
    if (name !== undefined) this.#names.add(name);
  }

  #addMethodsIn(node: ast.Node): void {
    if (ast.isClassDeclaration(node)) {
      const clauses = node.heritageClauses ?? [];
      const bases = clauses.flatMap(({ types }) => this.#checker.getTypeAtLocation(types));
      for (const member of node.members)
        if (ast.isMethodDeclaration(member) && nameOf(member) !== undefined) {
          this.#addMethod(member);
          this.#addImplementation(member, bases);
        }
    } else if (ast.isObjectLiteralExpression(node)) {
      for (const member of node.properties.filter(isFunctionMember))
        if (this.#addImplementation(member, [this.#checker.getContextualType(node)])) this.#addMethod(member);
    }
    node.forEachChild((child) => this.#addMethodsIn(child));
  }

  #addMethod(method: ast.Node): void {
    this.#methods.add(method);
    this.#addName(method);
  }

  /** Returns whether one of the types has such a method, which the client declares. */
  #addImplementation(method: ast.Node, types: readonly (Type | undefined)[]): boolean {
    const declarations = types
      .flatMap((type) => this.#propertyOf(type, nameOf(method))?.declarations ?? [])
      .filter(({ path }) => isIn(path, [CLIENT]))
      .map((handle) => handle.resolve()!)
      .filter(
        (one) => one !== method && (ast.isMethodSignatureDeclaration(one) || ast.isMethodDeclaration(one)),
      );
    for (const one of declarations)
      this.#implementations.set(one, [...(this.#implementations.get(one) ?? []), method]);
    return declarations.length > 0;
  }

  #clientCodeOf(declaration: NodeHandle): ast.Node[] {
    if (!isIn(declaration.path, [CLIENT])) return [];
    const node = declaration.resolve()!;
    return [node, ...(this.#implementations.get(node) ?? [])];
  }

  #symbolsUsedBy(node: ast.Node): TypeScriptSymbol[] {
    const checker = this.#checker;
    if (ast.isElementAccessExpression(node)) {
      const keys = checker.getTypeAtLocation(node.argumentExpression);
      return (keys?.isUnionType() ? keys.getTypes() : [keys]).flatMap((key) =>
        key?.isStringLiteralType()
          ? (this.#propertyOf(checker.getTypeAtLocation(node.expression), key.value) ?? [])
          : [],
      );
    }
    if (!isName(node) || !this.#names.has(node.text)) return [];
    const { parent } = node;
    if (!isUse(node)) return [];
    const symbol = ast.isBindingElement(parent)
      ? this.#propertyOf(checker.getTypeAtLocation(parent.parent), node.text)
      : ast.isShorthandPropertyAssignment(parent)
        ? checker.getShorthandAssignmentValueSymbol(parent)
        : checker.getSymbolAtLocation(node);
    if (symbol === undefined) return [];
    return [symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol];
  }

  #propertyOf(type: Type | undefined, name: string | undefined): TypeScriptSymbol | undefined {
    return type && name !== undefined ? this.#checker.getPropertyOfType(type, name) : undefined;
  }
}

/** The checker gives paths in lower case where the file system ignores case. */
function isIn(file: string, paths: readonly string[]): boolean {
  const inRepository = relative(ROOT.toLowerCase(), file.toLowerCase()).replaceAll('\\', '/');
  return paths.some((path) => inRepository.startsWith(path));
}

/** The types of the dispatcher's calls and of the gRPC services are mapped from the rows, and keep their declarations. */
function isRowOfTable(name: string, { kind, path }: NodeHandle): name is CallName {
  return Object.hasOwn(CALLS, name) && kind === ast.SyntaxKind.PropertyAssignment && isIn(path, ['src/api/']);
}

/** `callOwner` takes the name of a row as a text. */
function isKindOfOwnerCall(node: ast.Node): node is ast.StringLiteral & { text: CallName } {
  if (!ast.isStringLiteral(node) || !ast.isCallExpression(node.parent)) return false;
  const callee = node.parent.expression;
  return isName(callee) && callee.text === 'callOwner' && Object.hasOwn(CALLS, node.text);
}

function declarationsIn(statement: ast.Node): readonly ast.Node[] {
  return ast.isVariableStatement(statement) ? statement.declarationList.declarations : [statement];
}

function isFunctionMember(member: ast.Node): boolean {
  return (
    ast.isMethodDeclaration(member) ||
    (ast.isPropertyAssignment(member) && ast.isArrowFunction(member.initializer))
  );
}

function isName(node: ast.Node): node is ast.Identifier | ast.PrivateIdentifier {
  return ast.isIdentifier(node) || ast.isPrivateIdentifier(node);
}

function nameNodeOf(node: ast.Node): ast.Node | undefined {
  return (node as { name?: ast.Node }).name;
}

/** Undefined for a computed name, such as `[Symbol.asyncIterator]`. */
function nameOf(declaration: ast.Node): string | undefined {
  const name = nameNodeOf(declaration);
  return name !== undefined && isName(name) ? name.text : undefined;
}

/** False for the name in a declaration. */
function isUse(name: ast.Node): boolean {
  const { parent } = name;
  if (ast.isBindingElement(parent)) return name === (parent.propertyName ?? parent.name);
  return (
    nameNodeOf(parent) !== name ||
    ast.isPropertyAccessExpression(parent) ||
    ast.isShorthandPropertyAssignment(parent)
  );
}
