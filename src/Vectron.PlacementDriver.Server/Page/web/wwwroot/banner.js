import { html } from "./vendor.js";
import { store, getDataAgeMs, isOutdated, isUnavailable } from "./store.js";
import { formatDuration } from "./model.js";
import { formatMoment } from "./activity.js";

// Vectron's gateways keep their routes this long by default.
const ROUTE_CACHE_MS = 30_000;

/** Says why the page may not show the present state, if there is a reason. */
export function Banner({ role }) {
  if (isOutdated()) {
    return html`<p class="outage card" role=${role}>
      Node ${store.node.id} does not answer, so the state of the cluster is unknown.
      ${store.members.length > 1 && " Open another node's page."}
      ${" "}<${Age} /></p>`;
  }
  return isUnavailable() && html`<p class="outage card" role=${role}>
    While the driver has no leader, changes are refused, and gateways stop when their routes expire${formatExpiry()}.
    ${" "}Nothing is repaired or moved.
    ${" "}Node ${store.node.id} does not serve${store.node.waitingFor ? `: ${store.node.waitingFor}` : ""}.
    ${" "}This page may be outdated.
    ${" "}<${Age} /></p>`;
}

function formatExpiry() {
  const expiryUnixMs = store.currentUntil + (store.node.staleRoutesMs ?? 0) + ROUTE_CACHE_MS;
  return store.currentUntil ? `: with their default cache, at about ${formatMoment(expiryUnixMs)}` : "";
}

// An alert is read out whenever its text changes, so screen readers get the age from the header's status line.
function Age() {
  const ageMs = getDataAgeMs();
  return ageMs !== null && html`<b aria-hidden="true">What you see here is ${formatDuration(ageMs)} old.</b>`;
}
