import { EmmettError } from '@event-driven-io/emmett';

const PROCESSOR = [
  'processorId',
  'processorInstanceId',
  'version',
  'partition',
  'startFrom',
  'stopAfter',
  'processingScope',
  'checkpoints',
  'hooks',
  'hooks.onInit',
  'hooks.onStart',
  'hooks.onClose',
];

const SUPPORTED = {
  store: ['aggregates', 'hooks', 'hooks.onAfterCommit'],
  consumer: ['consumerId', 'processors', 'continueAfterRestore'],
  reactor: [...PROCESSOR, 'type', 'canHandle', 'eachMessage', 'eachBatch', 'messageOptions'],
  projector: [...PROCESSOR, 'projection', 'truncateOnStart'],
};

const REMEDIES = new Map([
  ['projections', 'Ringfold runs no inline projections; use consumer().projector or aggregateFromDecider'],
  [
    'hooks.onBeforeCommit',
    "no code can join an append's transaction; check events before you append them, or use hooks.onAfterCommit",
  ],
  ['stopWhen', 'await whenCaughtUp(), and then stop()'],
]);

/** Emmett's other stores have more options. A program that relies on one must not run without it. */
export function checkOptions(owner: keyof typeof SUPPORTED, options: object): void {
  const hooks = givenNames(Object(options).hooks ?? {}).map((name) => `hooks.${name}`);
  const name = [...givenNames(options), ...hooks].find((given) => !SUPPORTED[owner].includes(given));
  if (name === undefined) return;
  const remedy = REMEDIES.get(name) ?? `remove it. The options are ${SUPPORTED[owner].join(', ')}`;
  throw new EmmettError(`a Ringfold ${owner} does not support the option ${name}: ${remedy}`);
}

function givenNames(options: object): string[] {
  return Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name]));
}
