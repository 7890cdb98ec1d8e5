import { html } from "./vendor.js";
import { store } from "./store.js";

const LINK_PREFIX_BY_KIND = { worker: "#/workers/", collection: "#/collections/", move: "#/shards/" };

/** A list of events. One about a worker, shard or collection links to it. */
export function ActivityList({ entries }) {
  return html`<ol class="entries">${entries.map(entry => html`
    <li key=${entry.key}>
      <${EventTime} date=${new Date(entry.at ?? 0)} />
      <span class="badge" data-kind=${entry.kind}>${entry.kind}</span>
      <span>
        ${entry.subject ? html`<a href=${LINK_PREFIX_BY_KIND[entry.kind] + encodeURIComponent(entry.subject)}>${entry.text}</a>` : entry.text}
        ${entry.by && html`<small>by ${entry.by}</small>`}
      </span>
    </li>`)}</ol>`;
}

/** The Activity view: the cluster's history, with the changes of its settings. */
export function Activity() {
  return html`
    <p class="muted">The cluster's history, newest first, at most 500 events.</p>
    ${store.events.length ? html`<section class="card" aria-label="Activity"><${ActivityList} entries=${store.events} /></section>` : html`<p class="empty card">Nothing has happened yet.</p>`}`;
}

function EventTime({ date }) {
  const isToday = date.toDateString() === new Date().toDateString();
  return html`<time datetime=${date.toISOString()}>
    ${date.toLocaleTimeString("en-GB")}${!isToday && html`<small>${date.toLocaleDateString("en-GB")}</small>`}
  </time>`;
}
