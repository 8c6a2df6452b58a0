import { printParseErrorCode, visit } from 'jsonc-parser';
import { RingfoldError } from '../../core/errors.js';

/**
 * Checks the syntax of a JSON file. `JSON.parse` gives no position for many faults, and has no bound on nesting.
 * @throws INVALID_ARGUMENT with the line and the column of the first fault
 */
export function checkJsonSyntax(text: string, path: string, depthMax: number): void {
  const refuse = (reason: string, line: number, column: number) => {
    throw new RingfoldError('INVALID_ARGUMENT', `${path} line ${line + 1}, column ${column + 1}: ${reason}`);
  };
  let depth = 0;
  const enter = (_offset: number, _length: number, line: number, column: number) => {
    if (++depth > depthMax) refuse(`it is nested more than ${depthMax} levels deep`, line, column);
  };
  const leave = () => void depth--;
  visit(
    text,
    {
      onObjectBegin: enter,
      onArrayBegin: enter,
      onObjectEnd: leave,
      onArrayEnd: leave,
      onError: (code, _offset, _length, line, column) => {
        const fault = printParseErrorCode(code).replace(/\B[A-Z]/g, ' $&');
        refuse(
          `${fault.toLowerCase()}\nJSON needs straight double quotes, and allows no comments and no comma before } or ]`,
          line,
          column,
        );
      },
    },
    { disallowComments: true },
  );
}
