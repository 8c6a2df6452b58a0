/**
 * Lets Node.js load `src` itself, compiled beforehand. Vite would transform each module again for its own loader, and
 * turn each use of an import into a call of a getter. Vitest maps an error's stack back to `src`, but not its cause's.
 */
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative, resolve, sep } from 'node:path';
import { VERSION } from 'rolldown';
import { transformSync } from 'rolldown/utils';
import type { Plugin } from 'vitest/config';

const COMPILED = 'dist-test';
const OPTIONS = {
  target: 'node26',
  sourcemap: true,
  tsconfig: false,
  typescript: { onlyRemoveTypeImports: true },
} as const;

/** A plugin for Vite that compiles `src` at the start of a run, and sends its imports to the compiled files. */
export function loadCompiledSource(root: string): Plugin {
  const sources = join(root, 'src', sep);
  return {
    name: 'ringfold-compiled-source',
    enforce: 'pre',
    config: () => ({ test: { server: { deps: { external: [new RegExp(`/${COMPILED}/`)] } } } }),
    configureVitest({ vitest, project }) {
      if (project === vitest.projects[0]) compileSource(root);
    },
    resolveId(specifier, importer) {
      if (importer === undefined || !specifier.startsWith('.')) return undefined;
      const file = resolve(dirname(importer), specifier);
      return file.startsWith(sources) ? join(root, COMPILED, relative(sources, file)) : undefined;
    },
  };
}

/**
 * Compiles the modules of `src` that have changed, and deletes the output of those that are gone.
 * @throws Error if a module has a syntax error
 */
function compileSource(root: string): void {
  const [sources, targets] = [join(root, 'src'), join(root, COMPILED)];
  const current = new Set<string>();
  for (const module of modulesIn(sources)) {
    const compiled = module.replace(/\.ts$/, '.js');
    compileModule(join(sources, module), join(targets, compiled));
    current.add(compiled);
  }
  for (const module of modulesIn(targets))
    if (!current.has(module)) rmSync(join(targets, module), { force: true });
}

function modulesIn(directory: string): string[] {
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' });
  // Editors leave links to nowhere as their locks.
  return files.filter((file) => /(?<!\.d)\.[jt]s$/.test(file) && existsSync(join(directory, file)));
}

function compileModule(source: string, target: string): void {
  const text = readFileSync(source, 'utf8');
  const stamp = `// ${hash('sha256', JSON.stringify([VERSION, OPTIONS, source, text]))}`;
  if (existsSync(target) && readFileSync(target, 'utf8').includes(stamp)) return;
  const { code, map, errors } = transformSync(source, text, OPTIONS);
  if (errors.length > 0) throw new Error(`${source} does not compile: ${errors[0]!.message}`);
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(`${target}.map`, JSON.stringify(map));
  // Another test run may be loading the file, so it is replaced in one step.
  const unfinished = `${target}.${process.pid}`;
  writeFileSync(unfinished, `${code}${stamp}\n//# sourceMappingURL=${basename(target)}.map\n`);
  renameSync(unfinished, target);
}
