// Runs a page from top to bottom, as a reader would. The info string of each fence says what to do with the block:
//
//   sh                          Run it. Every command must succeed.
//   console [fails]             Run each `$ ` command and compare the output. With `fails`, the last one must fail.
//   sh background until="REGEX" [name=N]
//                               Start it and wait for that output. An earlier job of that name is stopped first.
//   LANGUAGE file=NAME          Write the file. ts and js are type-checked; other files must be used by a later command.
//   ts, js                      Type-check it as a module, with a `client` if it declares none.
//   LANGUAGE tested-by=TEST     That test runs the block, because this shell cannot.
//   mermaid                     diagrams.process.test.ts draws it.
//
// test/docs/guides/NAME.setup.sh prepares what docs/guides/NAME.md assumes, with the functions of session.sh.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { type CodeBlock, ROOT } from './markdown.js';
import { type Outcome, PageShell, quoted } from './page-shell.js';
import { commandsOf, exchangesOf, matchesShown } from './transcript.js';
import { typeErrors } from './type-check.js';

const DECLARES_CLIENT = /\b(?:const|let|using) client\b|^import .*\bclient\b.* from/m;
const CLIENT = "const client = (await import('ringfold')).connect('ringfold://127.0.0.1:7400'); ";

/** Returns a block as a module, with a `client` if it declares none. */
export function moduleOf(text: string): string {
  return DECLARES_CLIENT.test(text) ? text : CLIENT + text;
}

/** Throws at the first block that does not do what the page says. */
export async function runPage(page: string, blocks: readonly CodeBlock[]): Promise<void> {
  await new PageRun(page, blocks, await PageShell.open()).run();
}

class PageRun {
  private readonly page: string;
  private readonly blocks: readonly CodeBlock[];
  private readonly shell: PageShell;
  /** The files that wait for a type check, each with the line of its block. */
  private readonly unchecked = new Map<string, number>();

  constructor(page: string, blocks: readonly CodeBlock[], shell: PageShell) {
    this.page = page;
    this.blocks = blocks;
    this.shell = shell;
  }

  async run(): Promise<void> {
    // The reader of the tutorial creates the project.
    if (this.page !== 'docs/tutorial.md')
      this.expectSuccess(1, 'enter_project', await this.shell.run('enter_project'));
    const setup = join(ROOT, 'test/docs', this.page.replace(/^(?:docs\/)?(.*)\.md$/, '$1.setup.sh'));
    if (existsSync(setup)) this.expectSuccess(1, setup, await this.shell.run(`source ${quoted(setup)}`));
    for (const block of this.blocks) await this.runBlock(block);
    await this.checkTypes();
  }

  private async runBlock(block: CodeBlock): Promise<void> {
    const { language, attributes, text, line } = block;
    const form = [language, ...Object.keys(attributes).sort()].join(' ');
    if (attributes['tested-by']) return this.checkOtherTest(attributes['tested-by'], line);
    if (form === `${language} file`) return this.writeFile(block);
    switch (form) {
      case 'sh':
        for (const { command, line } of commandsOf(block))
          this.expectSuccess(line, command, await this.shell.run(command, line));
        return;
      case 'sh background until':
      case 'sh background name until': {
        const name = attributes.name ?? `line-${line}`;
        return this.expectSuccess(line, text, await this.shell.start(name, attributes.until!, text, line));
      }
      case 'console':
      case 'console fails':
        return this.runTranscript(block);
      case 'ts':
      case 'js': {
        const path = join(this.shell.directory, `.line-${line}.m${language}`);
        writeFileSync(path, moduleOf(text));
        this.unchecked.set(path, line);
        return;
      }
      case 'mermaid':
        return;
      default:
        this.fail(line, `nothing tests a block marked "${form}"; test/docs/run-page.ts lists the forms`);
    }
  }

  private async runTranscript(block: CodeBlock): Promise<void> {
    const exchanges = exchangesOf(block);
    if (exchanges.length === 0) this.fail(block.line, 'a console block must begin with "$ "');
    for (const exchange of exchanges) {
      const { command, shown, line } = exchange;
      const mustFail = 'fails' in block.attributes && exchange === exchanges.at(-1);
      const outcome = await this.shell.attempt(command, line);
      if (!mustFail) this.expectSuccess(line, command, outcome);
      else if (outcome.succeeded)
        this.fail(line, `this command should fail:\n${command}\n--- output\n${outcome.output}`);
      if (!matchesShown(shown, outcome.output))
        this.fail(
          line,
          `the output differs:\n${command}\n--- the page shows\n${shown}--- output\n${outcome.output}`,
        );
    }
  }

  private async writeFile({ language, attributes, text, line }: CodeBlock): Promise<void> {
    const name = attributes.file!;
    const path = join(this.shell.directory, name);
    if (name.startsWith('/') || name.includes('..')) this.fail(line, `${name} is outside the project`);
    if (this.unchecked.has(path)) await this.checkTypes();
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    if (language === 'ts' || language === 'js') this.unchecked.set(path, line);
    else if (!this.commandsAfter(line).includes(basename(name)))
      this.fail(line, `no later command uses ${name}`);
  }

  private commandsAfter(line: number): string {
    const later = this.blocks.filter(
      (block) => block.line > line && ['sh', 'console'].includes(block.language),
    );
    return later.map(({ text }) => text).join('\n');
  }

  private checkOtherTest(test: string, line: number): void {
    if (!existsSync(join(ROOT, test))) this.fail(line, `${test} does not exist`);
    const source = readFileSync(join(ROOT, test), 'utf8');
    if (!source.includes('codeBlocks(') || !source.includes(this.page))
      this.fail(line, `${test} does not call codeBlocks('${this.page}')`);
  }

  private async checkTypes(): Promise<void> {
    const errors = await typeErrors(this.page, this.unchecked);
    if (errors.length > 0) throw new Error(errors.join('\n'));
    this.unchecked.clear();
  }

  private expectSuccess(line: number, command: string, { succeeded, output }: Outcome): void {
    if (!succeeded)
      this.fail(
        line,
        `a command failed:\n${command.trimEnd()}\n--- output\n${output}\n${this.shell.diagnosis()}`,
      );
  }

  private fail(line: number, message: string): never {
    throw new Error(`${this.page}:${line}: ${message}`);
  }
}
