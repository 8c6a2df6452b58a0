import { CONFIG_OPTIONS } from '../../src/config.js';
import { code, fromPlainText, type Regions, table } from './markdown.js';

export function configurationRegions(): Regions {
  const rows = CONFIG_OPTIONS.map(({ flag, range, meaning, default: value }) => {
    const [text = '', described] = meaning.split(' Default: ');
    const byDefault = value ? code(value) : fromPlainText(described?.replace(/\.$/, '') ?? 'none');
    return [code(flag), byDefault, fromPlainText(text), range];
  });
  return { options: table(['option', 'default', 'meaning', 'accepts'], rows) };
}
