import { html } from "./vendor.js";
import { store } from "./store.js";

const LINK_PREFIX_BY_KIND = { worker: "#/workers/", shard: "#/shards/", collection: "#/collections/", move: "#/shards/" };
const SUBJECT_LABEL_BY_KIND = { move: "shard" };

/** A list of journal entries. An entry about a worker, shard or collection links to it. */
export function ActivityList({ entries }) {
  return html`<ol class="entries">${entries.map(entry => html`
    <li key=${entry.sequence}>
      <time datetime=${new Date(entry.at).toISOString()}>${new Date(entry.at).toLocaleTimeString("en-GB")}</time>
      <span class="badge" data-kind=${entry.kind}>${entry.kind}</span>
      <span>${LINK_PREFIX_BY_KIND[entry.kind] && entry.subject ? html`<a href=${LINK_PREFIX_BY_KIND[entry.kind] + encodeURIComponent(entry.subject)}>${SUBJECT_LABEL_BY_KIND[entry.kind] ?? entry.kind} ${entry.subject}</a>: ` : ""}${entry.text}${entry.reason && html`<small>${entry.reason}</small>`}</span>
    </li>`)}</ol>`;
}

/** The Activity view: recent events and decisions, with their reasons. */
export function Activity() {
  return html`
    <p class="muted">Events since this node started, and the cluster's recent decisions. Newest first, at most 500.</p>
    ${store.journal.length ? html`<section class="card" aria-label="Activity"><${ActivityList} entries=${store.journal} /></section>` : html`<p class="empty card">Nothing has happened yet.</p>`}`;
}
