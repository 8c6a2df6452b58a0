// Makes the four files of the web console. `npm run check` checks its types.

import { copyFileSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import currencies from 'currency-codes';
import { transform } from 'lightningcss';
import { build } from 'rolldown';

/** The console needs only each currency's decimals. The package's names and countries would be a tenth of the bundle. */
const onlyCurrencyDecimals = {
  name: 'only-currency-decimals',
  resolveId: (id) => (id === 'currency-codes' ? '\0currency-codes' : null),
  load(id) {
    if (id !== '\0currency-codes') return null;
    const packed = currencies.data.map(({ code, digits }) => code + digits).join();
    return `export default {
      data: '${packed}'.split(',').map((one) => ({ code: one.slice(0, 3), digits: Number(one.slice(3)) })),
    };`;
  },
};

export async function buildConsole(target) {
  const license = readFileSync('node_modules/preact/LICENSE', 'utf8');
  await build({
    input: 'console/main.tsx',
    platform: 'browser',
    tsconfig: 'console/tsconfig.json',
    resolve: { extensionAlias: { '.js': ['.tsx', '.ts', '.js'] } },
    plugins: [onlyCurrencyDecimals],
    output: { file: `${target}/console.js`, minify: true, postFooter: `/*! Includes Preact.\n${license}*/` },
  });
  for (const file of ['index.html', 'icon.svg']) copyFileSync(`console/${file}`, `${target}/${file}`);
  const styles = readdirSync('console/styles').filter((file) => file.endsWith('.css'));
  const sheets = ['console.css', 'parts/parts.css', ...styles.sort().map((file) => `styles/${file}`)];
  const code = Buffer.concat(sheets.map((file) => readFileSync(`console/${file}`)));
  writeFileSync(`${target}/console.css`, transform({ filename: 'console.css', code, minify: true }).code);
}
