import { time } from './fields.js';
import { html, type Markup } from './markup.js';
import type { PersonRecords } from './person-records.js';
import { SECTIONS } from './sections.js';

const HEAD = html`<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Your personal data</title>
<style>
body { max-width: 58rem; margin: 2rem auto; padding: 0 1rem; font: 15px/1.5 system-ui, sans-serif; color: #1c2330 }
h2 { margin-top: 2.2rem; border-bottom: 2px solid #1c2330; font-size: 1.25rem }
h3 { margin-bottom: 0; font-size: 1rem }
nav { display: flex; flex-wrap: wrap; gap: 0 1rem }
table { width: 100%; margin: .5rem 0; border-collapse: collapse }
th, td { padding: .35rem 1rem .35rem 0; border-bottom: 1px solid #d9dde4; text-align: left; vertical-align: top }
td, dd, dt { min-width: 5rem; white-space: pre-wrap; overflow-wrap: anywhere }
dl { display: grid; grid-template-columns: fit-content(12rem) 1fr; gap: 0 1rem; margin: 0 }
dd { margin: 0 }
ul { margin: 0; padding-left: 1.1rem }
time { white-space: nowrap }
small { display: block }
th, dt, small, summary, .muted { color: #596273 }
.warning { padding: .5rem .8rem; background: #fff3d1 }
@media (max-width: 40rem) { dl { display: block } dd { margin-left: .6rem } time { white-space: normal } }
@media print { nav { display: none } ::details-content { content-visibility: visible } }
</style>
</head>`;

/** Yields the access report in small parts. */
export function* reportDocument(records: PersonRecords, nowMs: number): Iterable<Markup> {
  const anchorOf = (heading: string) => heading.toLowerCase().replaceAll(' ', '-');
  yield html`<!doctype html><html lang="en">${HEAD}<body><h1>Your personal data</h1>`;
  yield html`<p>This report shows what our customer database held about you (${records.person.personId}) on ${time(nowMs)}. All times are in UTC.</p>`;
  for (const part of records.failures.keys())
    yield html`<p class="warning">This report lacks ${part}, which could not be read.</p>`;
  yield html`<nav>${Object.keys(SECTIONS).map((heading) => html`<a href="#${anchorOf(heading)}">${heading}</a>`)}</nav>`;
  for (const [heading, contentOf] of Object.entries(SECTIONS)) {
    yield html`<h2 id="${anchorOf(heading)}">${heading}</h2>`;
    yield* contentOf(records);
  }
  yield html`</body></html>`;
}
