// Runs the manual's ways to install with the newest npm, whose defaults are stricter than those of Node.js's own.
// They install the last commit, not the working tree.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { readDockerfile } from '../deploy/compose-file.js';
import { codeBlocks, ROOT } from '../docs/markdown.js';
import { reportNotInstalled, reportNotTested } from '../support/not-tested.js';
import { SHELL_ENVIRONMENT } from '../support/publishable.js';
import { startRingfold } from '../support/ringfold-process.js';
import { temporaryDirectory } from '../support/temporary-directory.js';

const NEWEST_NPM = join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), 'ringfold/newest-npm/bin');
const START_BUILD = join(ROOT, 'test/support/start-build.mjs');
const CLIENT_PAGE = 'docs/reference/client.md';

const hasNpm = existsSync(join(NEWEST_NPM, 'npm'));
if (!hasNpm) reportNotInstalled('the newest npm (see .ci/install-programs)');
const isClone = existsSync(join(ROOT, '.git'));
if (!isClone) reportNotTested('installs with the newest npm', 'this is no clone');

describe.runIf(hasNpm && isClone)('the newest npm', { timeout: 1_800_000 }, () => {
  it('installs from a git URL', async () => {
    const project = projectIn(await temporaryDirectory(), 'project');
    await run(project, inline(CLIENT_PAGE, 'git+file:').replace('/home/me/ringfold', ROOT));
    await expectWorkingNode(join(project, 'node_modules/.bin/ringfold'));
  });

  // One clone serves all steps, because each new one takes minutes to build.
  it('builds a clone, and installs its packages', async () => {
    const directory = await temporaryDirectory();
    const clone = join(directory, 'ringfold');
    await run(directory, `git clone --quiet ${ROOT} ringfold`);
    /** Runs a block whose last line belongs in the user's project, and returns that project. */
    const install = async (name: string, block: string) => {
      const lines = block.trim().split('\n');
      const project = projectIn(directory, name);
      await run(clone, lines.slice(0, -1).join('\n'));
      await run(project, lines.at(-1)!);
      return project;
    };
    const [whole, slim] = codeBlocks(CLIENT_PAGE);

    // In a new clone, `npm pack` first runs `npm ci`, as the README's commands do.
    const project = await install('whole', whole!.text);
    await run(project, inline('docs/guides/sql.md', 'npm install'));
    await expectWorkingNode(join(project, 'node_modules/.bin/ringfold'), { hasSql: true });
    await expectExport(project, 'ringfold', 'connect');
    expect(await run(clone, 'npm start -- --help')).toContain('--data-dir');

    await expectExport(await install('slim', slim!.text), 'ringfold-client', 'connect');
    await expectExport(await install('alias', inline(CLIENT_PAGE, 'ringfold@file:')), 'ringfold', 'connect');
    const emmett = await install('emmett', codeBlocks('clients/emmett/README.md')[0]!.text);
    await expectExport(emmett, 'ringfold-emmett', 'getRingfoldEventStore');

    const global = inline('docs/guides/systemd.md', 'npm install --global').replace('sudo ', '');
    await run(clone, global, { npm_config_prefix: join(directory, 'global') });
    await expectWorkingNode(join(directory, 'global/bin/ringfold'));

    const [build, link] = codeBlocks('docs/tutorial.md');
    await run(clone, build!.text + link!.text);
    await expectWorkingNode(join(directory, 'shop/node_modules/.bin/ringfold'));
    await run(join(clone, 'examples/shop'), 'npm install && npm test');
    await run(clone, inline('docs/README.md', 'npm link'), { npm_config_prefix: join(directory, 'linked') });
    await expectWorkingNode(join(directory, 'linked/bin/ringfold'));
    expect(await run(clone, 'git status --porcelain --untracked-files=no')).toBe('');
  });

  it("runs the Dockerfile's build stage", async () => {
    const [stage, image] = [await temporaryDirectory(), await temporaryDirectory()];
    const lines = readFileSync(join(ROOT, 'Dockerfile'), 'utf8').split(/^FROM .*$/m)[1]!;
    for (const [, instruction, words] of lines.matchAll(/^(COPY|RUN) (.*)$/gm)) {
      const sources = words!.split(' ').slice(0, -1).join(' ');
      await run(stage, instruction === 'RUN' ? words! : `git -C ${ROOT} archive HEAD ${sources} | tar -x`);
    }
    const built = readDockerfile(join(ROOT, 'Dockerfile')).files.filter((path) =>
      existsSync(join(stage, path)),
    );
    await run(stage, `tar -c ${built.join(' ')} | tar -x -C ${image}`);
    await expectWorkingNode(join(image, 'dist/main.js'), { hasSql: true });
  });
});

/** Returns the page's first inline code that contains the text. */
function inline(page: string, text: string): string {
  const spans = readFileSync(join(ROOT, page), 'utf8').match(/(?<=[ (]`|^`)[^`\n]+(?=`)/gm)!;
  return spans.find((span) => span.includes(text))!;
}

function projectIn(directory: string, name: string): string {
  mkdirSync(join(directory, name));
  writeFileSync(join(directory, name, 'package.json'), '{}');
  return join(directory, name);
}

async function run(cwd: string, script: string, variables = {}): Promise<string> {
  const env = {
    ...SHELL_ENVIRONMENT,
    PATH: NEWEST_NPM + delimiter + process.env.PATH,
    npm_config_prefer_offline: 'true',
    npm_config_audit: 'false',
    npm_config_update_notifier: 'false',
    ...variables,
  };
  const { stdout } = await promisify(execFile)('bash', ['--norc', '-eo', 'pipefail', '-c', script], {
    cwd,
    env,
  });
  return stdout;
}

async function expectExport(project: string, name: string, exported: string): Promise<void> {
  const printed = await run(project, `node --print "typeof require('${name}').${exported}"`);
  expect(printed).toBe('function\n');
}

async function expectWorkingNode(command: string, { hasSql = false } = {}): Promise<void> {
  const directory = await temporaryDirectory();
  const node = await startRingfold(join(directory, 'store'), {
    wrapper: [process.execPath, START_BUILD, command],
  });
  const ringfold = (words: string) => run(directory, `${command} ${words} --address ${node.address}`);
  await ringfold(`append ada registered '{"name":"Ada"}'`);
  expect(JSON.parse(await ringfold('get ada --json'))).toMatchObject({ state: { profile: { name: 'Ada' } } });
  if (hasSql) expect(await ringfold(`sql --csv 'select customer_id from events'`)).toContain('ada');
}
