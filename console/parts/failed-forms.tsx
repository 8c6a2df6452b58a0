import { useDraftChanges } from '../drafts.js';
import { changeFormDraft, formDrafts } from '../form-state.js';
import { printable, sentence } from '../format.js';

/** Reports the forms whose request has failed, because the user may have gone on to another page. */
export function FailedForms() {
  useDraftChanges();
  return (
    <>
      {formDrafts.all().map(
        ({ key, draft: { failure, openedAtMs } }) =>
          failure &&
          !(openedAtMs !== undefined && failure.link === location.hash) && (
            <p key={JSON.stringify(key)} class="notice problem spread" role="alert">
              <span>
                <a
                  class="link"
                  href={failure.link}
                  onClick={() => changeFormDraft(key, { openedAtMs: Date.now() })}
                >
                  {failure.label} for {printable(key[0])}
                </a>{' '}
                has failed. {sentence(failure.message)}
              </span>
              <button type="button" onClick={() => formDrafts.delete(key)}>
                Discard
              </button>
            </p>
          ),
      )}
    </>
  );
}
