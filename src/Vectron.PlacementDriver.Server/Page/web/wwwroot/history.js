// The parts of the page that search the history: the Activity view, and the panel of a deleted collection.
import { html } from "./vendor.js";
import { store } from "./store.js";
import { usePolledAnswer } from "./polling.js";
import { bindParameter, getRoute } from "./route.js";
import { ActivityList, formatMoment, formatZone } from "./activity.js";

const POLL_PAUSE_MS = 1000;
const SUBJECTS = ["outage", "collection", "settings", "worker", "move", "scheduling", "cluster"];
const TEXT_FILTERS = ["find", "subject", "collection", "whole", "worker", "shard", "by", "from"];

/** The Activity view: the cluster's history, with the filters of "vectron-pd history". */
export function Activity() {
  const query = buildQuery(getRoute().parameters);
  const [subject, setSubject] = bindFilter("subject");
  const zone = formatZone(new Date());
  return html`
    <div class="bar-top filters" role="search">
      <${Filter} name="find" label="Find" type="search" placeholder="any text" />
      <label>Subject <select value=${subject} onChange=${event => setSubject(event.target.value)}>
        <option value="">all</option>
        ${SUBJECTS.map(key => html`<option key=${key} value=${key}>${key}</option>`)}</select></label>
      <${Filter} name="collection" label="Collection" placeholder="part of a name" />
      <${Filter} name="worker" label="Worker" type="number" min="1" />
      <${Filter} name="shard" label="Shard" type="number" min="1" />
      <${Filter} name="by" label="By" placeholder="name or address" />
      <${TimeFilter} name="since" label=${`Since (${zone})`} />
      <${TimeFilter} name="until" label=${`Until (${zone})`} />
    </div>
    <${Results} key=${query} query=${query} />`;
}

/** Says who deleted a collection that does not exist, and when. */
export function MissingCollection({ name }) {
  const query = new URLSearchParams({ collection: name, whole: 1, kind: "collection-deleted" });
  const answer = usePolledAnswer(`api/activity?${query}`, POLL_PAUSE_MS);
  const deletion = answer?.events?.[0];
  const author = deletion?.by ? ` by ${deletion.by}` : "";
  return html`
    <h2 id="drawer-title">${name}</h2>
    ${deletion
      ? html`<p class="deletion">Deleted on ${formatMoment(deletion.at ?? 0)}${author}.</p>`
      : html`<p class="muted">Not found. ${answer && (answer.error ?? "The kept history has no deletion of it.")}</p>`}
    <${ActivityLink} collection=${name} />`;
}

/** Leads from a shard that does not exist to those that have replaced it. */
export function MissingShard({ id }) {
  const query = new URLSearchParams({ shard: id });
  const events = usePolledAnswer(/^[1-9]\d*$/.test(id) && `api/activity?${query}`, POLL_PAUSE_MS)?.events ?? [];
  const successors = events.find(event => event.successors && !event.successors.includes(Number(id)))?.successors;
  return html`
    <h2 id="drawer-title">Shard ${id}</h2>
    ${successors
      ? html`<p>It was replaced by:</p><ul class="shards">${successors.map(successor => html`
          <li key=${successor}><a href=${`#/shards/${successor}`}>${successor}</a></li>`)}</ul>`
      : html`<p class="muted">Not found. It may have been removed.</p>`}
    ${events.length > 0 && html`<p><a href=${`#/activity?${query}`}>Events of this shard</a></p>`}`;
}

/** A link to the events of a collection. */
export function ActivityLink({ collection }) {
  const query = new URLSearchParams({ collection, whole: 1 });
  return html`<p><a href=${`#/activity?${query}`}>Events of this collection</a></p>`;
}

function Results({ query }) {
  const answer = usePolledAnswer(`api/activity?${query}`, POLL_PAUSE_MS);
  const [from, setFrom] = bindParameter("from");
  // The feed has the newest events too, and keeps them if the node stops answering.
  const events = query ? answer?.events?.map((event, key) => ({ ...event, key })) : store.events;
  if (!events) return html`<p class="empty card" role="status">${answer?.error ?? "Searching…"}</p>`;
  return html`
    <p class="muted" role="status">Newest first. ${answer?.events && describeLimits(answer)}</p>
    ${events.length
      ? html`<section class="card" aria-label="Activity"><${ActivityList} entries=${events} /></section>`
      : html`<p class="empty card">${query ? "No event matches." : "Nothing has happened yet."}</p>`}
    <div class="bar-top pager">
      ${from && html`<button onClick=${() => setFrom("")}>Newest events</button>`}
      ${answer?.older && html`<button onClick=${() => setFrom(answer.older)}>Older events</button>`}
    </div>`;
}

function describeLimits({ completeSince, lastingSince, namesDroppedAt, openOutage }) {
  return [
    openOutage,
    completeSince && `The history is complete since ${formatMoment(completeSince)}.`,
    lastingSince && `Outages and callers' changes are complete since ${formatMoment(lastingSince)}.`,
    namesDroppedAt && `Outages up to ${formatMoment(namesDroppedAt)} may be missing, because names were dropped.`,
  ].filter(Boolean).join(" ");
}

function Filter({ name, label, ...attributes }) {
  const [value, setValue] = bindFilter(name);
  return html`<label>${label} <input ...${attributes} value=${value}
    onInput=${event => setValue(event.target.value)} /></label>`;
}

// The address holds the time in UTC, so that a link means the same in every zone.
function TimeFilter({ name, label }) {
  const [value, setValue] = bindFilter(name);
  const date = new Date(value);
  const local = isNaN(date) ? "" : new Date(date - date.getTimezoneOffset() * 60_000).toJSON()?.slice(0, 16);
  return html`<label>${label} <input type="datetime-local" value=${local}
    onChange=${event => setValue(new Date(event.target.value).toJSON() ?? "")} /></label>`;
}

// A changed filter starts again at the newest events.
function bindFilter(name) {
  const [value, setValue] = bindParameter(name);
  return [value, newValue => {
    bindParameter("from")[1]("");
    if (name === "collection") bindParameter("whole")[1]("");
    setValue(newValue);
  }];
}

function buildQuery(parameters) {
  const query = new URLSearchParams();
  for (const name of TEXT_FILTERS) {
    if (parameters.get(name)) query.set(name, parameters.get(name));
  }
  for (const name of ["since", "until"]) {
    // The fields have only minutes, and "until" includes the one that it names.
    const unixMs = Date.parse(parameters.get(name)) + (name === "until" ? 59_999 : 0);
    if (!isNaN(unixMs)) query.set(name, Math.max(1, unixMs));
  }
  return query.toString();
}
