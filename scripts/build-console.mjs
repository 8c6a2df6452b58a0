// Makes the four files of the web console. `npm run check` checks its types.
import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { build } from 'rolldown';

export async function buildConsole(target) {
  const license = readFileSync('node_modules/preact/LICENSE', 'utf8');
  await build({
    input: 'console/main.tsx',
    platform: 'browser',
    tsconfig: 'console/tsconfig.json',
    resolve: { extensionAlias: { '.js': ['.tsx', '.ts', '.js'] } },
    output: { file: `${target}/console.js`, minify: true, postFooter: `/*! Includes Preact.\n${license}*/` },
  });
  for (const file of ['index.html', 'icon.svg']) copyFileSync(`console/${file}`, `${target}/${file}`);
  const styles = readdirSync('console/styles').filter((file) => file.endsWith('.css'));
  const sheets = ['console.css', 'parts/parts.css', ...styles.sort().map((file) => `styles/${file}`)];
  writeFileSync(`${target}/console.css`, sheets.map((file) => readFileSync(`console/${file}`)).join('\n'));
}
