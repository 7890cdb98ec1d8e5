import { html, useEffect, useRef, useState } from "./vendor.js";
import { store } from "./store.js";
import { ago, model, place, short } from "./model.js";
import { Level, Meter, WorkerState } from "./parts.js";

const MOST_LISTED = 200;
const KINDS = { shards: ShardDetails, moves: ShardDetails, workers: WorkerDetails, collections: CollectionDetails };

/** The details of the selection, beside the view. Escape closes them and restores the focus. */
export function Drawer({ view, id }) {
  const close = useRef(null);
  const before = useRef(document.activeElement);
  const shut = () => { location.hash = `#/${view}`; };
  useEffect(() => {
    close.current?.focus();
    const onKey = event => { if (event.key === "Escape") shut(); };
    addEventListener("keydown", onKey);
    return () => { removeEventListener("keydown", onKey); before.current?.focus?.(); };
  }, []);
  const Details = KINDS[view];
  return Details && html`
    <div class="drawer" role="dialog" aria-labelledby="drawer-title">
      <button ref=${close} class="close" onClick=${shut} aria-label="Close">✕</button>
      <${Details} id=${id} />
    </div>`;
}

function Missing({ title }) {
  return html`<h2 id="drawer-title">${title}</h2><p class="muted">Not found. It may have been removed.</p>`;
}

function ShardDetails({ id }) {
  const [answer, setAnswer] = useState(null);
  const [there, setThere] = useState("");
  const shard = store.shards.get(Number(id));
  const level = shard && model().levels.get(shard.id);
  // Reloads when the shard or its health changes.
  useEffect(() => {
    const asked = new AbortController();
    fetch(`api/shards/${encodeURIComponent(id)}${there ? `?worker=${encodeURIComponent(there)}` : ""}`, { signal: asked.signal })
      .then(async response => {
        const found = response.ok ? await response.json() : { error: await response.text() };
        // An unknown worker invalidates only the part about that worker.
        setAnswer(before => (found.error && there && before?.sentences ? { ...before, decisions: [], thereError: found.error } : found));
      })
      .catch(error => { if (error.name !== "AbortError") setAnswer({ error: `the node does not answer: ${error.message}` }); });
    return () => asked.abort();
  }, [id, shard, level, there]);
  if (!shard) return html`<${Missing} title=${`Shard ${id}`} />`;
  return html`
    <h2 id="drawer-title">Shard ${id} <${Level} level=${level} /></h2>
    <dl class="facts">
      <dt>Collection</dt><dd><a href=${`#/collections/${encodeURIComponent(shard.c)}`}>${shard.c}</a></dd>
      <dt>Hashes</dt><dd><code>${shard.s}</code> to <code>${shard.e}</code></dd>
      <dt>Leader</dt><dd>${shard.l ? html`<a href=${`#/workers/${shard.l}`}>worker ${shard.l}</a>` : "none yet"}</dd>
      <dt>Epoch</dt><dd>${shard.ep}</dd>
    </dl>
    ${shard.m && html`<${MoveDetails} move=${shard.m} />`}
    ${!answer ? html`<p class="muted">Loading…</p>` : answer.error ? html`<p class="bad">${answer.error}</p>` : html`
      <h3>Health</h3><p>${answer.summary}</p>
      <h3>Placement</h3>
      <ul class="findings">${answer.sentences.map(sentence => html`<li key=${sentence}>${sentence}</li>`)}</ul>
      <h3>Replicas</h3>
      <table><thead><tr><th>Worker</th><th>Place</th><th>Replica</th><th>Copy</th><th>Sees as leader</th></tr></thead><tbody>
        ${answer.replicas.map(replica => html`<tr key=${replica.worker}>
          <td><a href=${`#/workers/${replica.worker}`}>${replica.worker}</a>${replica.leads ? " leads" : ""}</td>
          <td>${replica.place || html`<span class="muted">unknown</span>`}</td>
          <td>${emphasize(replica.health, "live")}</td>
          <td>${emphasize(replica.copy, "complete")}</td>
          <td>${replica.names || html`<span class="muted">none</span>`}</td></tr>`)}
      </tbody></table>
      <h3>Why not on another worker?</h3>
      <label>Worker <input type="number" min="1" value=${there} onChange=${event => setThere(event.target.value)} placeholder="id" /></label>
      ${there && answer.thereError && html`<p class="bad">${answer.thereError}</p>`}
      ${there && !answer.thereError && (answer.decisions?.length
        ? html`<table><thead><tr><th>Decider</th><th>Verdict</th><th>Reason</th></tr></thead><tbody>
            ${answer.decisions.map(decision => html`<tr key=${decision.decider}><td>${decision.decider}</td><td>${emphasize(decision.verdict, "yes")}</td><td>${decision.sentence}</td></tr>`)}
          </tbody></table>`
        : html`<p class="muted">${answer.sentences.at(-1)}</p>`)}
      <p class="muted">As of revision ${answer.revision}.</p>`}`;
}

function emphasize(word, normal) {
  return word === normal ? word : html`<b class="bad">${word}</b>`;
}

function MoveDetails({ move }) {
  return html`
    <h3>Move in progress: ${move.kind}</h3>
    <dl class="facts">
      ${move.from && html`<dt>From</dt><dd><a href=${`#/workers/${move.from}`}>worker ${move.from}</a></dd>`}
      ${move.to && html`<dt>To</dt><dd><a href=${`#/workers/${move.to}`}>worker ${move.to}</a></dd>`}
      <dt>Phase</dt><dd>${move.phase} for ${ago(move.since)}${move.behind ? `, ${short(move.behind)} entries behind` : ""}${move.attempts ? `, attempt ${move.attempts + 1}` : ""}</dd>
      <dt>Waits for</dt><dd>${move.waits}</dd>
      <dt>Reason</dt><dd>${move.reason}</dd>
    </dl>`;
}

function WorkerDetails({ id }) {
  const worker = store.workers.get(Number(id));
  if (!worker) return html`<${Missing} title=${`Worker ${id}`} />`;
  const { levels } = model();
  const shards = [...store.shards.values()].filter(shard => shard.r.includes(worker.id));
  const leads = shards.filter(shard => shard.l === worker.id).length;
  return html`
    <h2 id="drawer-title">Worker ${id} <${WorkerState} worker=${worker} /></h2>
    <dl class="facts">
      <dt>gRPC</dt><dd>${worker.grpc}</dd><dt>Raft</dt><dd>${worker.raft}</dd>
      <dt>Place</dt><dd>${place(worker) || html`<span class="muted">unknown</span>`}</dd>
      <dt>Last heartbeat</dt><dd>${ago(worker.beat)} ago</dd>
      ${worker.searchOnly && html`<dt>Role</dt><dd>only serves searches</dd>`}
      ${worker.strange && html`<dt>Runs</dt><dd class="bad">shard ${worker.strange}, which was never assigned to it</dd>`}
      ${worker.later && html`<dt>Assignments</dt><dd class="bad">withheld: it reports a newer state than the driver has</dd>`}
      ${worker.hung > 0 && html`<dt>Hung replicas</dt><dd class="bad">${worker.hung}</dd>`}
      <dt>CPU</dt><dd><${Meter} label="CPU" value=${worker.cpu} /></dd>
      <dt>Memory</dt><dd><${Meter} label="Memory" value=${worker.memory} /></dd>
      <dt>Disk</dt><dd><${Meter} label="Disk" value=${worker.disk} /></dd>
      <dt>Vectors</dt><dd>${short(worker.vectors)}</dd><dt>Queries/s</dt><dd>${short(worker.qps)}</dd>
    </dl>
    <ul class="findings">${store.health.findings.filter(finding => finding.workers?.includes(worker.id)).map(finding => html`
      <li key=${finding.problem}>${finding.problem}</li>`)}</ul>
    <h3>${shards.length} replicas, leads ${leads}</h3>
    <${ShardLinks} shards=${shards} levels=${levels} leader=${worker.id} />`;
}

function CollectionDetails({ id }) {
  const collection = store.collections.get(id);
  if (!collection) return html`<${Missing} title=${id} />`;
  const { byCollection, levels } = model();
  const shards = byCollection.get(id) ?? [];
  return html`
    <h2 id="drawer-title" class="clip">${collection.name}</h2>
    <dl class="facts">
      <dt>Dimension</dt><dd>${collection.dimension}</dd><dt>Distance</dt><dd>${collection.distance}</dd>
      <dt>Replication factor</dt><dd>${collection.factor}</dd><dt>Created</dt><dd>${ago(collection.created)} ago</dd>
    </dl>
    <h3>${shards.length} shards</h3>
    <${ShardLinks} shards=${shards} levels=${levels} />`;
}

function ShardLinks({ shards, levels, leader }) {
  return html`
    <ul class="shards">${shards.slice(0, MOST_LISTED).map(shard => html`
      <li key=${shard.id}><a href=${`#/shards/${shard.id}`} data-level=${levels.get(shard.id)}>${shard.id}${leader === shard.l ? html`<span class="hidden"> (leads)</span><b aria-hidden="true">★</b>` : ""}</a></li>`)}</ul>
    ${shards.length > MOST_LISTED && html`<p class="muted">and ${shards.length - MOST_LISTED} more</p>`}`;
}
