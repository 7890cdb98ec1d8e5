import { html, useEffect, useRef, useState } from "./vendor.js";
import { store, showsOldData } from "./store.js";
import { capitalize, formatElapsed, model, formatLocation, formatBytes, formatCount, formatSize } from "./model.js";
import { usePolledAnswer } from "./polling.js";
import { selectItem } from "./route.js";
import { Banner } from "./banner.js";
import { Advice } from "./advice.js";
import { ActivityLink, MissingCollection, MissingShard } from "./history.js";
import { ShardStatusBadge, Figure, Meter, Splits, WorkerStatusBadge } from "./parts.js";

const MAX_LISTED_SHARDS = 200;
const POLL_PAUSE_MS = 1000;
const DETAILS_BY_VIEW = { shards: ShardDetails, moves: ShardDetails, workers: WorkerDetails, collections: CollectionDetails };

/** A side panel with the details of the selected item. Escape closes the panel and restores the previous focus. */
export function Drawer({ view, id }) {
  const closeButton = useRef(null);
  const previouslyFocused = useRef(document.activeElement);
  const closeDrawer = () => selectItem("");
  useEffect(() => {
    closeButton.current?.focus();
    const onKeyDown = event => { if (event.key === "Escape") closeDrawer(); };
    addEventListener("keydown", onKeyDown);
    return () => { removeEventListener("keydown", onKeyDown); previouslyFocused.current?.focus?.(); };
  }, []);
  const Details = DETAILS_BY_VIEW[view];
  return Details && html`
    <div class="drawer" role="dialog" aria-labelledby="drawer-title" data-outdated=${showsOldData()}>
      <${Banner} />
      <div class="details">
        <button ref=${closeButton} class="close" onClick=${closeDrawer} aria-label="Close">✕</button>
        <${Details} id=${id} />
      </div>
    </div>`;
}

function NotFound({ title }) {
  return html`<h2 id="drawer-title">${title}</h2><p class="muted">Not found. It may have been removed.</p>`;
}

// PageShard in the server documents the short field names of a shard (c, s, e, ep, l, r, m, sc).
function ShardDetails({ id }) {
  const shard = store.shards.get(Number(id));
  const level = shard && model().levels.get(shard.id);
  // The explanation depends on the clock and on other shards and workers, so the feed cannot say when it changes.
  const details = usePolledAnswer(shard && `api/shards/${shard.id}`, POLL_PAUSE_MS);
  if (!shard) return html`<${MissingShard} id=${id} />`;
  return html`
    <h2 id="drawer-title">Shard ${id} <${ShardStatusBadge} level=${level} /></h2>
    <dl class="facts">
      <dt>Collection</dt><dd><a href=${`#/collections/${encodeURIComponent(shard.c)}`}>${shard.c}</a></dd>
      <dt>Hashes</dt><dd><code>${shard.s}</code> to <code>${shard.e}</code></dd>
      <dt>Size</dt><dd><${Figure} value=${store.shardSizes.get(shard.id)} format=${formatSize} /></dd>
      <dt>Leader</dt><dd><${Leader} shard=${shard} /></dd>
      <dt>Epoch</dt><dd>${shard.ep}</dd>
      <dt>Last clean scrub</dt><dd>${shard.sc ? `${formatElapsed(shard.sc)} ago` : "none recorded"}</dd>
    </dl>
    ${shard.m && html`<${MoveDetails} move=${shard.m} />`}
    ${!details ? html`<p class="muted">Loading…</p>` : details.error ? html`<p class="bad">${details.error}</p>` : html`
      <h3>Health</h3><p>${details.summary}</p>
      <h3>Placement</h3>
      <ul class="findings">${details.sentences.map(message => html`
        <li key=${message}><${Advice} text=${message} commands=${details.commands} /></li>`)}</ul>
      <h3>Replicas</h3>
      <table><thead><tr><th>Worker</th><th>Place</th><th>Replica</th><th>Copy</th><th>Sees as leader</th></tr></thead><tbody>
        ${details.replicas.map(replica => html`<tr key=${replica.worker}>
          <td><a href=${`#/workers/${replica.worker}`}>${replica.worker}</a>${replica.leads ? " leads" : ""}</td>
          <td>${replica.place || html`<span class="muted">unknown</span>`}</td>
          <td>${highlightIfUnexpected(replica.health, "live")}</td>
          <td>${highlightIfUnexpected(replica.copy, "complete")}</td>
          <td>${shard.d?.includes(replica.worker)
            ? html`<span class="muted">unknown</span>`
            : replica.names || html`<span class="muted">none</span>`}</td></tr>`)}
      </tbody></table>
      <p class="muted">As of revision ${details.revision}.</p>`}
    <h3>Why not on another worker?</h3>
    <${CandidateQuestion} shardId=${shard.id} />`;
}

function Leader({ shard }) {
  if (!shard.l) return "none yet";
  const link = html`<a href=${`#/workers/${shard.l}`}>worker ${shard.l}</a>`;
  return shard.led ? link : html`<b class="bad">none</b> (last: ${link})`;
}

function CandidateQuestion({ shardId }) {
  const [workerId, setWorkerId] = useState("");
  // The field has no value attribute, so that a redraw does not undo what is being typed.
  return html`
    <label>Worker <input type="number" min="1"
      onChange=${event => setWorkerId(event.target.value)} placeholder="id" /></label>
    ${workerId && html`<${CandidateAnswer} key=${workerId} shardId=${shardId} workerId=${workerId} />`}`;
}

function CandidateAnswer({ shardId, workerId }) {
  const answer = usePolledAnswer(`api/shards/${shardId}?worker=${encodeURIComponent(workerId)}`, POLL_PAUSE_MS);
  if (!answer) return html`<p class="muted">Loading…</p>`;
  if (answer.error) return html`<p class="bad">${answer.error}</p>`;
  return html`
    <p>${answer.sentences.at(-1)}</p>
    ${answer.decisions?.length > 0 && html`
      <table><thead><tr><th>Decider</th><th>Verdict</th><th>Reason</th></tr></thead><tbody>
        ${answer.decisions.map(decision => html`<tr key=${decision.decider}>
          <td>${decision.decider}</td>
          <td>${highlightIfUnexpected(decision.verdict, "yes")}</td>
          <td>${decision.sentence}</td></tr>`)}
      </tbody></table>`}`;
}

function highlightIfUnexpected(value, expected) {
  return value === expected ? value : html`<b class="bad">${value}</b>`;
}

function MoveDetails({ move }) {
  return html`
    <h3>Move in progress: ${move.kind}</h3>
    <dl class="facts">
      ${move.from && html`<dt>From</dt><dd><a href=${`#/workers/${move.from}`}>worker ${move.from}</a></dd>`}
      ${move.to && html`<dt>To</dt><dd><a href=${`#/workers/${move.to}`}>worker ${move.to}</a></dd>`}
      <dt>Phase</dt><dd>${move.phase} for ${formatElapsed(move.since)}
        ${move.behind ? `, ${formatCount(move.behind, "entry", "entries")} behind` : ""}
        ${move.attempts ? `, attempt ${move.attempts + 1}` : ""}</dd>
      <dt>Waits for</dt><dd>${move.waits}</dd>
      <dt>Reason</dt><dd>${move.reason}</dd>
    </dl>`;
}

function WorkerDetails({ id }) {
  const worker = store.workers.get(Number(id));
  if (!worker) return html`<${NotFound} title=${`Worker ${id}`} />`;
  const { levels } = model();
  const shards = [...store.shards.values()].filter(shard => shard.r.includes(worker.id));
  const leaderCount = shards.filter(shard => shard.led && shard.l === worker.id).length;
  // A finding about copies names its shards, and not their workers.
  const findings = store.health.findings.filter(finding => finding.workers?.includes(worker.id)
    || (worker.incomplete > 0 && finding.check.startsWith("copies")));
  return html`
    <h2 id="drawer-title">Worker ${id} <${WorkerStatusBadge} worker=${worker} /></h2>
    <dl class="facts">
      <dt>gRPC</dt><dd>${worker.grpc}</dd><dt>Raft</dt><dd>${worker.raft}</dd>
      <dt>Place</dt><dd>${formatLocation(worker) || html`<span class="muted">unknown</span>`}</dd>
      ${worker.pool && html`<dt>Pool</dt><dd>${worker.pool}</dd>`}
      <dt>Last heartbeat</dt><dd>${formatElapsed(worker.beat)} ago</dd>
      <dt>Capabilities</dt><dd>${worker.capabilities || html`<span class="muted">none announced</span>`}</dd>
      ${worker.searchOnly && html`<dt>Role</dt><dd>only serves searches</dd>`}
      ${worker.strange && html`<dt>Runs</dt><dd class="bad">shard ${worker.strange}, which was never assigned to it</dd>`}
      ${worker.later && html`<dt>Assignments</dt><dd class="bad">withheld: it reports a newer state than the driver has</dd>`}
      ${worker.hung > 0 && html`<dt>Hung replicas</dt><dd class="bad">${worker.hung}</dd>`}
      <dt>CPU</dt><dd><${Meter} label="CPU" value=${worker.cpu} /></dd>
      <dt>Memory</dt><dd><${Meter} label="Memory" value=${worker.memory} /></dd>
      <dt>Disk</dt><dd><${Meter} label="Disk" value=${worker.disk} /></dd>
      <dt>Vectors</dt><dd><${Figure} value=${worker.vectors} /></dd>
      <dt>Bytes</dt><dd><${Figure} value=${worker.bytes} format=${formatBytes} /></dd>
      <dt>Queries/s</dt><dd><${Figure} value=${worker.qps} /></dd>
    </dl>
    ${findings.length > 0 && html`
      <h3>Findings</h3>
      <ul class="findings">${findings.map(({ problem, outlook, advice, commands }, index) => html`
        <li key=${index}>
          ${capitalize(problem)}
          ${[outlook, advice].filter(Boolean).map(text => html`
            <small><${Advice} text=${capitalize(text)} commands=${commands} /></small>`)}
        </li>`)}</ul>`}
    <h3>${formatCount(shards.length, "replica")}, leads ${leaderCount}</h3>
    <${ShardLinks} shards=${shards} levels=${levels} workerId=${worker.id} />`;
}

function CollectionDetails({ id }) {
  const collection = store.collections.get(id);
  if (!collection) return html`<${MissingCollection} key=${id} name=${id} />`;
  const { byCollection, formingByCollection, levels } = model();
  const shards = byCollection.get(id) ?? [];
  const forming = formingByCollection.get(id);
  return html`
    <h2 id="drawer-title">${collection.name}</h2>
    <dl class="facts">
      <dt>Dimension</dt><dd>${collection.dimension}</dd><dt>Distance</dt><dd>${collection.distance}</dd>
      <dt>Replication factor</dt><dd>${collection.factor}</dd><dt>Created</dt><dd>${formatElapsed(collection.created)} ago</dd>
      <dt>Size</dt><dd><${Figure} value=${store.collectionSizes.get(id)} format=${formatSize} /></dd>
      <dt>Pool</dt><dd>${collection.pool}</dd>
      <dt>Zones to use</dt><dd>${collection.useZones.join(", ") || "any"}</dd>
      <dt>Zones to avoid</dt><dd>${collection.avoidZones.join(", ") || "none"}</dd>
      <dt>Required capabilities</dt><dd>${collection.capabilities.join(", ") || "none"}</dd>
      <dt>Deletion</dt><dd>${collection.isProtected ? "protected" : "not protected"}</dd>
    </dl>
    <${Splits} splits=${store.splits.filter(split => split.collection === id)} />
    <${ActivityLink} collection=${id} />
    <h3>${formatCount(shards.length, "shard")}</h3>
    <${ShardLinks} shards=${shards} levels=${levels} />
    ${forming && html`
      <h3>${formatCount(forming.length, "forming shard")}</h3>
      <${ShardLinks} shards=${forming} levels=${levels} />`}`;
}

/** Links to the given shards. A star marks each shard that the worker with `workerId` leads. */
function ShardLinks({ shards, levels, workerId }) {
  return html`
    <ul class="shards">${shards.slice(0, MAX_LISTED_SHARDS).map(shard => html`
      <li key=${shard.id}><a href=${`#/shards/${shard.id}`} data-level=${levels.get(shard.id)}>${shard.id}${shard.led && workerId === shard.l ? html`<span class="hidden"> (leads)</span><b aria-hidden="true">★</b>` : ""}</a></li>`)}</ul>
    ${shards.length > MAX_LISTED_SHARDS && html`<p class="muted">and ${shards.length - MAX_LISTED_SHARDS} more</p>`}`;
}
