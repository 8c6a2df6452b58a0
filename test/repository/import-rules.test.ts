import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { describe, expect, it } from 'vitest';
import { brokenImportRules, circularImports, type SourceFile } from './import-rules.js';

const SOURCE_DIRECTORY = join(import.meta.dirname, '../../src');

function allSourceFiles(): SourceFile[] {
  return readdirSync(SOURCE_DIRECTORY, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !path.endsWith('.d.ts'))
    .map((path) => ({
      path: path.split(sep).join('/'),
      source: readFileSync(join(SOURCE_DIRECTORY, path), 'utf8'),
    }));
}

describe('imports', () => {
  it('form no circle between files', () => {
    const files = allSourceFiles();
    expect(circularImports(files)).toEqual([]);
  });

  it.each([
    ['partition/values/new-job.ts', 1],
    ['partition/erasure/part.ts', 1],
    ['partition/erasure/apply-remove.ts', 0],
  ])('of the storage port are refused in jobs and their parts: %s', (path, count) => {
    const broken = brokenImportRules([{ path, source: "import type { Row } from '../../ports/storage.js'" }]);
    expect(broken).toEqual(Array(count).fill(expect.stringContaining('through its scope')));
  });

  it('are told where they form one', () => {
    const files = [
      { path: 'main.ts', source: "import './a/one.js'" },
      { path: 'a/one.ts', source: "import type { Two } from './two.js'" },
      { path: 'a/two.ts', source: "import { one } from './one.js'; import '../b/three.js'" },
      { path: 'b/three.ts', source: '' },
    ];
    expect(circularImports(files)).toEqual(['a/one.ts imports a/two.ts', 'a/two.ts imports a/one.ts']);
    expect(circularImports(files, (path) => path.split('/')[0]!)).toEqual([]);
  });
});

describe('the import rules', () => {
  it('hold in all of src', () => {
    const files = allSourceFiles();
    expect(files.length).toBeGreaterThan(10);
    expect(brokenImportRules(files)).toEqual([]);
  });

  it('keep the shop out of every file that the store imports', () => {
    const core = [
      { path: 'core/one.ts', source: "import './two.js'" },
      { path: 'core/two.ts', source: "export type { Money } from './shop/customer-events.js'" },
    ];
    const source = "import '../core/one.js'";
    expect(brokenImportRules([...core, { path: 'server/x.ts', source }])).toEqual([]);
    expect(brokenImportRules([...core, { path: 'codec/x.ts', source }])).toEqual([
      expect.stringContaining('codec/x.ts → core/one.ts → core/two.ts'),
    ]);
  });

  it("let the store import the table of calls, which has the shop's calls too", () => {
    const files = [
      { path: 'service/x.ts', source: "import '../api/calls.js'" },
      { path: 'api/calls.ts', source: "import '../codec/shop/people.js'" },
      { path: 'codec/shop/people.ts', source: "import '../../core/shop/people.js'" },
    ];
    expect(brokenImportRules(files)).toEqual([]);
    const throughMasks = [
      { path: 'engines/x.ts', source: "import '../api/masks.js'" },
      { path: 'api/masks.ts', source: "import '../core/shop/people.js'" },
    ];
    expect(brokenImportRules(throughMasks)).toEqual([expect.stringContaining('engines/x.ts → api/masks.ts')]);
  });

  it.each([
    ['lib/assert.ts', "import { x } from '../core/errors.js'", 'lib may import from nothing only'],
    ['core/hash.ts', "import { createHash } from 'node:crypto'", 'core knows nothing of Node.js'],
    ['core/hash.ts', "import pino from 'pino'", 'core may use zod, acorn of npm only'],
    ['core/model/fold.ts', "export * from '../../codec/rows.js'", 'core may import from lib only'],
    ['sources/evaluate-mapping.ts', "import '../client/types.js'", 'sources may import from core, lib only'],
    ['ports/clock.ts', "import { hash } from '../lib/hash.js'", 'ports may import from core only'],
    [
      'partition/read.ts',
      "import type { Level } from '../adapters/level.js'",
      'partition may import from core, ports, codec, lib only',
    ],
    ['partition/read.ts', "import '../codec/generated/messages.js'", 'only src/codec imports generated code'],
    ['service/loop.ts', "const x = await import('../adapters/level.js')", 'service may import from'],
    ['adapters/level.ts', "import { Loop } from '../service/loop.js'", 'adapters may import from ports,'],
    ['server/service.ts', "import { Level } from '../adapters/level.js'", 'server may import from service,'],
    ['server/service.ts', "import { ClassicLevel } from 'classic-level'", 'server may use @grpc/grpc-js,'],
    ['client/connect.ts', "import { ClassicLevel } from 'classic-level'", 'client has no native code in it'],
    ['adapters/level.ts', "import { ClassicLevel } from 'classic-level'", 'native-level.ts uses LevelDB'],
    ['wiring/recovery.ts', "import { ClassicLevel } from 'classic-level'", 'native-level.ts uses LevelDB'],
    ['client/connect.ts', "import { status } from '../server/status.js'", 'client may import from api,'],
    [
      'cli/program.ts',
      "type Node = import('../service/node.js').Node",
      'cli may import from tools, client, sources, config.ts, core, lib only',
    ],
    [
      'config.ts',
      "import { LIMITS } from './core/limits.js'",
      'config.ts may import from config, lib, core/errors only',
    ],
    ['main.ts', "import { fakeClient } from '../test/support/fake-client.js'", 'nothing from outside src'],
    ['cli/program.ts', "import { main } from '../main.js'", 'only a composition root imports another'],
    ['service/node.ts', "import '../wiring/backends.js'", 'only a composition root imports another'],
    ['service/node.ts', "import '../features/sale-event.js'", 'does not import the shop'],
    ['service/handlers.ts', "import type { Shop } from './shop/shop.js'", 'does not import the shop'],
    ['service/routing/router.ts', "import '../../core/shop/people.js'", 'does not import the shop'],
    ['codec/wire/append.ts', "import '../shop/reports.js'", 'does not import the shop'],
    ['partition/read.ts', "import '../core/shop/customer.js'", 'does not import the shop'],
    ['engines/raft/x.ts', "import '../../core/shop/customer.js'", 'does not import the shop'],
    ['codec/rows.ts', "import type { T } from '../core/shop/vendors.js'", 'does not import the shop'],
    ['core/shop/sales/sums.ts', 'const copy = { ...Object(data) };', 'uses Object(x)'],
    [
      'features/identity/links.ts',
      "import '../profiles/warnings.js'",
      'profiles builds on features/identity',
    ],
    ['features/base/x.ts', "import type { T } from '../reserved-aggregates.js'", 'builds on features/base'],
    ['features/extra/x.ts', "import '../base/sale-event.js'", 'features/extra has no place'],
    ['extra/thing.ts', "import { x } from '../core/errors.js'", 'belongs to no layer'],
    ['core/hash.ts', "import { x } from './errors'", 'relative imports end in .js'],
    ['core/stream/time.ts', 'const now = Date.now();', 'uses Date: core is pure'],
    ['core/stream/time.ts', 'setTimeout(run, 10);', 'uses setTimeout'],
    ['partition/read.ts', 'const now = Date.now();', 'partition takes time and chance from its ports'],
    ['service/loop.ts', 'setImmediate(turn);', 'service takes time and chance from its ports'],
    ['engines/raft/consensus/tick.ts', 'const jitter = Math.random();', 'uses Math.random'],
    ['engines/raft/consensus/tick.ts', 'const text = `\x24{process.pid}`;', 'uses process'],
  ])('reject, in %s: %s', (path, source, complaint) => {
    const broken = brokenImportRules([{ path, source: `\n${source}\n` }]);
    expect(broken).toHaveLength(1);
    expect(broken[0]).toContain(`src/${path}:2 `);
    expect(broken[0]).toContain(complaint);
  });

  it.each([
    ['core/errors.ts', "// import { x } from '../node/x.js'\n/* Date.now() */ const text = 'Date';"],
    ['core/hash.ts', 'const options = { process: 1 }; options.process; const random = input.random();'],
    ['core/check-names.ts', 'const quoted = /[\'"`]/; const half = total / 2; const other = "import";'],
    ['core/shop/customer.ts', "import { z } from 'zod';\nimport { assert } from '../../lib/assert.js';"],
    ['config.ts', "import { RingfoldError } from './core/errors.js'; import { z } from 'zod';"],
    ['core/shop/vendors.ts', 'Object.keys(data); isObject(data); // Object(data)'],
    ['service/salvage.ts', 'const text = new Date(event.recordedAtMs).toISOString();'],
    ['codec/rows.ts', "import { ringfold } from './generated/messages.js';"],
    ['adapters/leveldb/native-level.ts', "import { ClassicLevel } from 'classic-level';"],
    ['service/shop/shop.ts', "import '../../features/sale-event.js'; import '../node.js';"],
    ['main.ts', "import { startNode } from './embedded.js';"],
    ['main.ts', "import { Loop } from './service/loop.js'; import pino from 'pino';"],
  ])('accept, in %s: %s', (path, source) => {
    expect(brokenImportRules([{ path, source }])).toEqual([]);
  });
});
