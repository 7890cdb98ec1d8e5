import { html } from "./vendor.js";
import { store, getDataAgeMs, isOutdated, isUnavailable } from "./store.js";
import { formatDuration } from "./model.js";

/** Says why the page may not show the present state, if there is a reason. */
export function Banner({ role }) {
  if (isOutdated()) {
    return html`<p class="outage card" role=${role}>
      Node ${store.node.id} does not answer, so the state of the cluster is unknown.
      ${store.members.length > 1 && " Open another node's page."}
      ${" "}<${Age} /></p>`;
  }
  return isUnavailable() && html`<p class="outage card" role=${role}>
    Node ${store.node.id} does not serve${store.node.waitingFor ? `: ${store.node.waitingFor}` : ""}.
    ${" "}This page may be outdated, and nothing is repaired or moved while the driver has no leader.
    ${" "}<${Age} /></p>`;
}

// An alert is read out whenever its text changes, so screen readers get the age from the header's status line.
function Age() {
  const ageMs = getDataAgeMs();
  return ageMs !== null && html`<b aria-hidden="true">What you see here is ${formatDuration(ageMs)} old.</b>`;
}
