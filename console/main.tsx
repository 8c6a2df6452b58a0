import { render } from 'preact';
import { App } from './app.js';
import { followOtherTabs, returnFromProvider } from './sign-in.js';
import { restoreTheme } from './theme.js';

restoreTheme();
followOtherTabs();
const show = (refusal?: Error) => render(<App refusal={refusal} />, document.getElementById('console')!);
returnFromProvider().then(() => show(), show);
