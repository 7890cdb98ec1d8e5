import { html } from "./vendor.js";
import { store, isOutdated } from "./store.js";
import { formatBytes, formatCount } from "./model.js";

/** One card for each driver node, with the status that the node reports. */
export function NodeCards() {
  const { node } = store;
  if (!store.members.length) return html`<p class="empty card">No node has announced itself yet.</p>`;
  const getRole = member => (isOutdated() ? "unknown" : member.role || "silent");
  return html`<div class="nodes">${store.members.map(member => html`
    <article key=${member.id} class="card node" data-state=${member.problem ? "bad" : member.waitingFor ? "waits" : "good"} aria-label=${`Node ${member.id}`}>
      <h3>Node ${member.id} <span class="badge" data-role=${getRole(member)}>${getRole(member)}</span>
        ${member.id === node.id && html` <span class="badge">this page</span>`}</h3>
      ${(member.problem || member.waitingFor) && html`
        <p class="bad">${member.problem || member.waitingFor}</p>`}
      <dl>
        ${!member.problem && html`<dt>Term</dt><dd>${member.term ?? 0}</dd>
        <dt>Lag</dt><dd>${formatCount(member.lag ?? 0, "entry", "entries")}</dd>
        <dt>Disk free</dt><dd>${formatBytes(member.diskFree)} of ${formatBytes(member.diskTotal)}</dd>`}
        <dt>gRPC</dt><dd>${member.grpcAddress || html`<span class="muted">unknown</span>`}</dd>
        <dt>Raft</dt><dd>${member.raftAddress}</dd>
        ${member.version && html`<dt>Version</dt><dd title=${member.version}>${member.version.split("+")[0]}</dd>`}
        ${!member.problem && html`<dt>Supports</dt><dd>feature level ${member.maxFeatureLevel}</dd>`}
      </dl>
    </article>`)}</div>`;
}

/** The Nodes view: all driver nodes, and the Raft log status of the node that serves this page. */
export function Nodes() {
  const { node } = store;
  return html`
    <h2 class="hidden">Members</h2>
    <${NodeCards} />
    <section class="card" aria-labelledby="here"><h2 id="here">This node's log</h2>
      <dl class="facts">
        <dt>Last entry</dt><dd>${(node.lastIndex ?? 0).toLocaleString("en")}</dd>
        <dt>Committed</dt><dd>${(node.commitIndex ?? 0).toLocaleString("en")}</dd>
        <dt>Applied</dt><dd>${(node.appliedIndex ?? 0).toLocaleString("en")}</dd>
        <dt>Revision</dt><dd>${store.revision.toLocaleString("en")}</dd>
        <dt>Feature level</dt><dd>${store.featureLevel}</dd>
        <dt>Cluster</dt><dd>${store.cluster} <code>${store.uid}</code></dd>
        ${node.waitingFor && html`<dt>Waits for</dt><dd class="bad">${node.waitingFor}</dd>`}
      </dl>
      <p class="muted">This page shows the node's local state. A follower may lag briefly, and a partitioned node may be far behind: compare the revisions.</p>
    </section>`;
}
