import { CUSTOMER } from '../../core/access/caller.js';
import { isRedacted } from '../../core/shop/profile/facts.js';
import { LIST_FIELD } from '../../core/shop/profile/lists/list-row.js';
import type { StatedTags, TaggedProfile } from '../../core/shop/profile/tags.js';
import { derivedId, keyName } from '../../core/shop/sales/derived-ids.js';
import { shortSha256 } from '../../lib/binary/sha256.js';
import { uuidText } from '../../lib/uuid/uuid.js';

/**
 * Leaves out the imported tags that were redacted without a record in `$profile`: by an earlier release, or by the
 * restore of an older backup. An undated list derives a tag's append id from its text, so the id still identifies it.
 */
export function withoutRedactedListTags(profiles: readonly TaggedProfile[], stated: StatedTags): StatedTags {
  const ids = profiles
    .flatMap(({ events }) => events)
    .flatMap(({ data, appendId }) =>
      appendId instanceof Uint8Array && isRedacted({ value: data }) ? uuidText(appendId) : [],
    );
  if (ids.length === 0 || stated.kind === 'added' || stated.kind === 'removed') return stated;
  const { source = '' } = Object(stated.metadata[LIST_FIELD]);
  const idOf = (tag: string) => derivedId(shortSha256, keyName(source, CUSTOMER, `tag-${tag}`));
  const isLive = (tag: string) => profiles.some(({ state }) => state?.tags?.includes(tag));
  return { ...stated, names: stated.names.filter((tag) => isLive(tag) || !ids.includes(idOf(tag))) };
}
