/**
 * Rewrites the `async` functions and `then` calls of a model file to use `async-steps.ts`. It only inserts marked text,
 * so line numbers and fingerprints stay the same.
 */
import type { Jiti } from 'jiti';
import { insertedSource } from '../../core/model/fingerprint.js';
import { asyncSteps } from './async-steps.js';

const STEPS_KEY = 'ringfold.asyncSteps';
const STEPS = `globalThis[Symbol.for('${STEPS_KEY}')]`;
const LOOP = '$ringfoldLoop';
const CHAINING_METHODS = ['then', 'catch', 'finally'];

/** The parts of Babel's nodes and paths that are used here. Jiti bundles Babel without its types. */
interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly name?: string;
  readonly kind?: string;
  readonly async?: boolean;
  readonly generator?: boolean;
  readonly await?: boolean;
  readonly body: Node;
  readonly right: Node;
  readonly callee: { readonly property?: Node };
  readonly arguments: readonly Node[];
}

interface Path {
  readonly node: Node;
  readonly key: string | number;
  readonly parentPath: Path | null;
  readonly scope: { readonly bindings: Record<string, { kind: string; constantViolations: Path[] }> };
  isFunction(): boolean;
  traverse(visitor: { enter(path: Path): void; exit?(path: Path): void }): void;
}

interface Edit {
  readonly at: number;
  readonly text: string;
  readonly replaced?: string;
}

/** @param code JavaScript that Babel has printed, so no statement lacks its semicolon */
export function lowerAsync(code: string, parser: Jiti): string {
  if (!/\b(await|then|catch|finally)\b/.test(code)) return code;
  Object.assign(globalThis, { [Symbol.for(STEPS_KEY)]: asyncSteps });
  let edits: Edit[] = [];
  const plugin = {
    visitor: {},
    pre({ path }: { path: Path }) {
      edits = editsOf(path, code);
    },
  };
  parser.transform({ source: code, babel: { code: false, plugins: [plugin] } });
  let lowered = '';
  let from = 0;
  for (const { at, text, replaced = '' } of edits.sort((one, other) => one.at - other.at)) {
    lowered += code.slice(from, at) + insertedSource(text, replaced);
    from = at + replaced.length;
  }
  return lowered + code.slice(from);
}

/** At one position, outer texts open first and close last. */
function editsOf(program: Path, code: string): Edit[] {
  const edits: Edit[] = [];
  const lowered = new Set<Node | undefined>();
  const closings = new Map<Node, Edit[]>();
  program.traverse({
    enter(path) {
      const { node } = path;
      const wrap = (opening: Edit, closing: Edit) => {
        edits.push(opening);
        closings.set(node, [...(closings.get(node) ?? []), closing]);
      };
      const start = node.async && !node.generator ? startOfGenerator(path) : undefined;
      if (start !== undefined) {
        lowered.add(node);
        const { body } = node;
        const drive = `${STEPS}.drive(function*(){`;
        if (body.type === 'BlockStatement')
          wrap({ at: body.start + 1, text: `return ${drive}` }, { at: body.end - 1, text: `}${start})` });
        else wrap({ at: body.start, text: `${drive}return(` }, { at: body.end, text: `)}${start})` });
      } else if (node.await && lowered.has(functionAround(path))) {
        const source = `${LOOP}.round(yield(${LOOP}.source??=${LOOP}.open((`;
        const rounds = `(const ${LOOP}=${STEPS}.loop();${LOOP}.isOpen;)try{for`;
        wrap({ at: node.right.start, text: source }, { at: node.right.end, text: '))).next())' });
        wrap(
          { at: code.indexOf('await', node.start), text: rounds, replaced: 'await' },
          { at: node.end, text: `}finally{if(${LOOP}.isLeft)yield ${LOOP}.source.return()}` },
        );
      } else if (node.type === 'AwaitExpression' && lowered.has(functionAround(path))) {
        wrap({ at: node.start, text: '(yield(', replaced: 'await' }, { at: node.end, text: '))' });
      } else if (
        node.type === 'CallExpression' &&
        CHAINING_METHODS.includes(node.callee.property?.name ?? '')
      ) {
        for (const { type, start, end } of node.arguments)
          if (type !== 'SpreadElement') wrap({ at: start, text: `${STEPS}.bind((` }, { at: end, text: '))' });
      }
    },
    exit: ({ node }) => void edits.push(...(closings.get(node) ?? [])),
  });
  return edits;
}

/** The call that starts a function's body as a generator. Undefined if it awaits nothing, or would mean something else. */
function startOfGenerator(asyncFunction: Path): string | undefined {
  const redeclaresParameter = Object.values(asyncFunction.scope.bindings).some(
    ({ kind, constantViolations }) =>
      kind === 'param' && constantViolations.some(({ node }) => node.type === 'VariableDeclarator'),
  );
  let isPossible = !redeclaresParameter;
  let awaits = false;
  let usesThis = false;
  asyncFunction.traverse({
    enter(path) {
      const { type, name, kind } = path.node;
      usesThis ||= type === 'ThisExpression';
      if (type === 'Super' || type === 'MetaProperty' || name === 'arguments') isPossible = false;
      if (functionAround(path) !== asyncFunction.node) return;
      awaits ||= type === 'AwaitExpression' || path.node.await === true;
      const isLabelledLoop = path.node.await && path.parentPath?.node.type === 'LabeledStatement';
      if (isLabelledLoop || kind === 'await using') isPossible = false;
    },
  });
  if (!isPossible || !awaits) return undefined;
  return usesThis ? '.call(this)' : '()';
}

/** The computed name of a method belongs to the code around that method. */
function functionAround({ parentPath, key }: Path): Node | undefined {
  if (parentPath === null) return undefined;
  return parentPath.isFunction() && key !== 'key' ? parentPath.node : functionAround(parentPath);
}
