/**
 * The console uses Preact and plain CSS, which the build bundles, so it works without the internet. Dialogs and the
 * slider are the browser's own, and charts are SVG. A view's state is in the URL's fragment.
 *
 * It uses only the public HTTP API, apart from signing in. It shows text that strangers wrote, so its content security
 * policy forbids turning text into markup.
 */
import { render } from 'preact';
import { App } from './app.js';
import { restoreDrafts } from './drafts.js';
import { followOtherTabs, returnFromProvider } from './sign-in.js';
import { restoreTheme } from './theme.js';

restoreTheme();
restoreDrafts();
followOtherTabs();
const show = (refusal?: Error) => render(<App refusal={refusal} />, document.getElementById('console')!);
returnFromProvider().then(() => show(), show);
