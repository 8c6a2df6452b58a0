import { z } from 'zod';
import type { IdentifierChange } from '../../core/shop/people.js';
import { momentText } from '../../lib/time/moment.js';
import type { HttpEnvironment } from './environment.js';
import { type Operation, operation, REPEAT_TO_FINISH } from './operation.js';
import * as schemas from './people-schemas.js';
import { CUSTOMER, PAGE, timeMsOf } from './shared-parameters.js';

const LINK_RIGHTS = '`--link`';
const LINK = {
  advice: REPEAT_TO_FINISH,
  path: '/v1/customers/{id}/links/{otherId}',
  rights: LINK_RIGHTS,
  parameters: {
    ...CUSTOMER,
    otherId: z.string().min(1).describe("The other customer's id."),
    evidence: z.string().default('').describe('Your reason, which is stored.'),
  },
};

/** Identifiers and links. */
export function identityOperations(environment: HttpEnvironment): Operation[] {
  const blockList = '/v1/blocked-identifiers/{kind}/{value}';
  return [
    ...[identify, link, unlink, listRefusals].map((make) => make(environment)),
    changeIdentifier(
      environment,
      'release',
      'DELETE',
      '/v1/identifiers/{kind}/{value}',
      'Take an identifier from its customer',
    ),
    changeIdentifier(
      environment,
      'block',
      'PUT',
      blockList,
      'Release an identifier, and ignore it from now on',
    ),
    changeIdentifier(environment, 'unblock', 'DELETE', blockList, 'Take an identifier off the block list'),
  ];
}

function identify({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'identify',
    method: 'POST',
    path: '/v1/persons',
    summary: 'Find or create the customer that some ids name, and link them',
    advice: REPEAT_TO_FINISH,
    rights: LINK_RIGHTS,
    parameters: {},
    body: schemas.Identify,
    answer: schemas.Identified,
    checkRights: (caller) => caller.needToChange('links'),
    async run(_, { body, context }) {
      const request = {
        customerId: body.customerId ?? undefined,
        identifiers: Object.entries(body.identifiers).map(([kind, value]) => ({ kind, value: value ?? '' })),
        occurredAtMs: body.occurredAt === undefined ? undefined : timeMsOf(body.occurredAt, 'occurredAt'),
        isGuest: body.guest,
        isPassive: body.passive,
      };
      const { status, customerId, linked, refusals, removedAtMs } = await calls.identify(request, context);
      const removedAt = removedAtMs === 0 ? undefined : momentText(removedAtMs);
      return { status, customerId: customerId || undefined, linked, refusals, removedAt };
    },
  });
}

function link({ calls }: HttpEnvironment): Operation {
  return operation({
    ...LINK,
    id: 'link',
    method: 'PUT',
    summary: 'State that two customers are one person',
    answer: schemas.Linked,
    async run({ id, otherId, evidence }, { context }) {
      const { isChanged, personId, sharedOrders, warnings } = await calls.link(
        { customerId: id, otherId, evidence },
        context,
      );
      return {
        changed: isChanged,
        personId,
        sharedOrders,
        warnings: warnings.length > 0 ? warnings : undefined,
      };
    },
  });
}

function unlink({ calls }: HttpEnvironment): Operation {
  return operation({
    ...LINK,
    id: 'unlink',
    method: 'DELETE',
    summary: 'Take a link back',
    answer: schemas.Unlinked,
    async run({ id, otherId, evidence }, { context }) {
      const { isChanged, remainingPath } = await calls.unlink({ customerId: id, otherId, evidence }, context);
      return { changed: isChanged, remainingPath };
    },
  });
}

function listRefusals({ calls }: HttpEnvironment): Operation {
  return operation({
    id: 'listRefusals',
    method: 'GET',
    path: '/v1/refusals',
    summary: 'List what the guards have refused, and the block list',
    rights: '`--read customer`, unmasked',
    parameters: { limit: PAGE.limit },
    answer: schemas.Refusals,
    async run({ limit }, { context }) {
      const refusals = [];
      for await (const listed of calls.listRefusals({}, context))
        for (const { customerId, holderId, atMs, ...refusal } of listed) {
          if (refusals.length === limit) return { refusals, hasMore: true };
          refusals.push({
            ...refusal,
            customerId: customerId || undefined,
            holderId: holderId || undefined,
            at: momentText(atMs),
          });
        }
      return { refusals, hasMore: false };
    },
  });
}

function changeIdentifier(
  { calls }: HttpEnvironment,
  action: IdentifierChange['action'],
  method: Operation['method'],
  path: string,
  summary: string,
): Operation {
  return operation({
    id: `${action}Identifier`,
    call: 'changeIdentifier',
    method,
    path,
    summary,
    advice:
      action === 'release'
        ? 'Look the identifier up first, because another customer may have it by now.'
        : REPEAT_TO_FINISH,
    rights: "`--link` and `--read customer`. For the kind `deletion-request`, `--remove '*'` or `--operate`",
    parameters: {
      kind: z.string().describe('`email`, `phone`, `anonymous`, or a kind of your own.'),
      value: z.string().min(1).describe('The identifier.'),
    },
    answer: schemas.Released,
    async run({ kind, value }, { context }) {
      const { releasedFrom } = await calls.changeIdentifier({ action, identifier: { kind, value } }, context);
      return { releasedFrom: releasedFrom || undefined };
    },
  });
}
