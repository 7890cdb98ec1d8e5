import { html, useState } from "./vendor.js";

const ZONE_FORMAT = new Intl.DateTimeFormat("en-GB", { timeZoneName: "longOffset" });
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
        ${entry.collections && html`<${AllCollections} names=${entry.collections} />`}
      </span>
    </li>`)}</ol>`;
}

/** A date and a time in the browser's zone, with that zone. */
export function formatMoment(unixMs) {
  const date = new Date(unixMs);
  return `${formatDate(date)} ${date.toLocaleTimeString("en-GB")} ${formatZone(date)}`;
}

/** The browser's time zone at a date, such as "UTC" or "UTC+05:30". */
export function formatZone(date) {
  const parts = ZONE_FORMAT.formatToParts(date);
  return parts.find(part => part.type === "timeZoneName").value.replace("GMT", "UTC").replace("+00:00", "");
}

function formatDate(date) {
  return new Date(date - date.getTimezoneOffset() * 60_000).toJSON().slice(0, 10);
}

// There may be thousands, so they are drawn only on request.
function AllCollections({ names }) {
  const [isOpen, setIsOpen] = useState(false);
  return html`
    <details class="names" onToggle=${event => setIsOpen(event.target.open)}>
      <summary>All ${names.length.toLocaleString("en")} collections</summary>
      ${isOpen && html`<ul>${names.map(name => html`
        <li key=${name}><a href=${LINK_PREFIX_BY_KIND.collection + encodeURIComponent(name)}>${name}</a></li>`)}</ul>`}
    </details>`;
}

function EventTime({ date }) {
  const isToday = date.toDateString() === new Date().toDateString();
  return html`<time datetime=${date.toISOString()}>
    ${date.toLocaleTimeString("en-GB")}<small>${formatZone(date)}</small>
    ${!isToday && html`<small>${formatDate(date)}</small>`}
  </time>`;
}
