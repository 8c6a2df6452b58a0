// Loaded into the tests' processes and every Node.js process that they start. It appends process warnings to the file
// that fail-on-warnings.ts checks after each test.
const { appendFileSync, existsSync, realpathSync } = require('node:fs');

/** releases.ts builds earlier releases in a directory of this name. */
const RELEASE = '/earlier-release/';

/** A program such as npm. Vitest's workers run our code. */
function isOtherProgram(script) {
  return /\/node_modules\/(?!ringfold|vitest\/dist\/workers\/)/.test(script);
}

/** A library that only tests use, such as a vendor's SDK, has caused the warning. */
function isFromTestLibrary(stack) {
  const caller = stack.split('\n').find((line) => /^\s+at .*[( ](file:)?\//.test(line)) ?? '';
  const directory = /(node_modules\/(@[^/]+\/)?[^/]+\/)+/.exec(caller)?.[0].slice(0, -1);
  return (
    require('../../package-lock.json').packages[directory]?.dev === true && !directory.includes('vitest')
  );
}

process.on('warning', ({ code, stack = '' }) => {
  const file = process.env.TEST_WARNINGS_FILE;
  const [, main = '', ...words] = process.argv;
  const script = existsSync(main) ? realpathSync(main) : main;
  // The client reports a consumer's failures as warnings, and tests cause them on purpose.
  if (!file || !existsSync(file) || String(code).startsWith('RINGFOLD_')) return;
  if (`${script}${stack}`.includes(RELEASE) || isOtherProgram(script) || isFromTestLibrary(stack)) return;
  appendFileSync(file, `${[script, ...words].join(' ')}\n${stack}\n`);
});
