import { expect, it, vi } from 'vitest';
import { RingfoldError } from '../../../src/core/errors.js';
import { builtInModel } from '../../../src/core/shop/built-in-model.js';
import { anyCall } from '../../support/open-node.js';
import { anIdentify } from '../../support/people.js';
import { openFeatureNode } from '../feature-node.js';

const contact = 'books@example.com';
const BEA = { stripe: 'cus_Bea', email: 'bea@example.com' };

it.for([1, 2])(
  'a link whose write %i to end it has failed ends with the retry, and can be made again',
  async (failing) => {
    const { calls, people, identify, person } = await openFeatureNode(builtInModel);
    const { customerId } = await identify({ stripe: BEA.stripe }, { contact });
    const { append } = calls;
    let drops = 0;
    vi.spyOn(calls, 'append').mockImplementation((request, context) =>
      request.events[0]!.type === 'link-dropped' && ++drops === failing
        ? Promise.reject(new RingfoldError('UNAVAILABLE', 'no leader'))
        : append(request, context),
    );
    await expect(people.identify(anIdentify(BEA), anyCall)).rejects.toThrow('no leader');
    // Readers never see the two as one person after the address is stored.
    expect((await person(customerId)).ids).toEqual([customerId]);
    expect((await person({ email: contact })).ids).toHaveLength(1);
    await people.identify(anIdentify(BEA), anyCall);
    expect(
      await people.services.identities.walk(
        await people.services.identities.read(customerId, anyCall),
        anyCall,
      ),
    ).toHaveLength(1);
    await identify({ stripe: BEA.stripe, email: contact });
    expect((await person(BEA)).links).toMatchObject([{ by: 'email', evidence: '' }]);
  },
);
