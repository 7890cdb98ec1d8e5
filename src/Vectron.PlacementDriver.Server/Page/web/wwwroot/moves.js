import { html, useEffect, useState } from "./vendor.js";
import { store } from "./store.js";
import { ago, count, model, short } from "./model.js";
import { Grid, usePhone } from "./virtual.js";

const ASK_EVERY_MS = 4000;

/** The overall progress. It is expensive to compute, so it is polled only while this view is open. */
export function useProgress() {
  const [progress, setProgress] = useState(null);
  useEffect(() => {
    const asked = new AbortController();
    const ask = () => fetch("api/progress", { signal: asked.signal })
      .then(async response => setProgress(response.ok ? await response.json() : { sentences: [await response.text()] }))
      .catch(() => { /* The header says that the node does not answer. */ });
    ask();
    const timer = setInterval(ask, ASK_EVERY_MS);
    return () => { asked.abort(); clearInterval(timer); };
  }, []);
  return progress;
}

/** The moves in progress, with their phases and reasons. */
export function Moves() {
  const progress = useProgress();
  const [search, setSearch] = useState("");
  const all = model().moving;
  const rows = all.filter(shard => text(shard).includes(search.trim().toLowerCase()));
  // A narrow screen has room for three columns, so each shows two values.
  const columns = usePhone() ? [
    { key: "id", title: "Shard", width: "minmax(3.5rem, .5fr)", phone: true, value: shard => shard.id, cell: shard => shard.id },
    { key: "kind", title: "Move", width: "minmax(5.5rem, .8fr)", phone: true, value: shard => shard.m.kind, cell: shard => html`<span class="pair">${shard.m.kind}<small class="muted">${shard.m.from || "–"} → ${shard.m.to || "–"}</small></span>` },
    { key: "phase", title: "Phase and reason", width: "minmax(9rem, 2fr)", phone: true, value: shard => shard.m.phase, cell: shard => html`<span class="pair">${shard.m.phase}<small class="muted clip" title=${shard.m.reason}>${shard.m.reason}</small></span>` },
  ] : [
    { key: "id", title: "Shard", width: "minmax(4.5rem, .5fr)", value: shard => shard.id, cell: shard => shard.id },
    { key: "c", title: "Collection", width: "minmax(7rem, 1fr)", value: shard => shard.c, cell: shard => html`<span class="clip" title=${shard.c}>${shard.c}</span>` },
    { key: "kind", title: "Move", width: "minmax(6rem, .7fr)", value: shard => shard.m.kind, cell: shard => shard.m.kind },
    { key: "from", title: "From", width: "minmax(4rem, .5fr)", end: true, value: shard => shard.m.from ?? 0, cell: shard => shard.m.from || "–" },
    { key: "to", title: "To", width: "minmax(4rem, .5fr)", end: true, value: shard => shard.m.to ?? 0, cell: shard => shard.m.to || "–" },
    { key: "phase", title: "Phase", width: "minmax(9rem, 1fr)", value: shard => shard.m.phase, cell: shard => html`${shard.m.phase}${shard.m.behind ? html` <small class="muted">${short(shard.m.behind)} behind</small>` : ""}` },
    { key: "since", title: "For", width: "minmax(4rem, .5fr)", end: true, value: shard => -shard.m.since, cell: shard => ago(shard.m.since) },
    { key: "waits", title: "Waits for", width: "minmax(10rem, 2.5fr)", value: shard => shard.m.waits, cell: shard => html`<span class="twice" title=${shard.m.waits}>${shard.m.waits}</span>` },
  ];
  return html`
    <section class="card" aria-label="Progress" aria-live="polite">
      ${!progress ? html`<p class="muted">Loading…</p>` : html`
        ${done(progress) !== null && html`<progress max="100" value=${done(progress)} aria-label="Share of moves completed">${done(progress)}%</progress>`}
        <ul class="findings">${progress.sentences.map(sentence => html`<li key=${sentence}>${sentence}</li>`)}</ul>`}
    </section>
    <div class="bar-top">
      <label>Find <input type="search" value=${search} onInput=${event => setSearch(event.target.value)} placeholder="shard, collection, worker, drain…" /></label>
      <p class="muted" role="status">${count(rows.length, "move")} in progress</p>
    </div>
    <${Grid} label="Moves" columns=${columns} rows=${rows} rowKey=${shard => shard.id}
      onOpen=${shard => { location.hash = `#/moves/${shard.id}`; }}
      empty=${all.length ? "No move matches." : "No moves in progress."} />`;
}

/** The percentage of recent, running and pending moves that are completed; null if none are left. */
function done({ moving = 0, wanted = 0, completed = 0 }) {
  const total = moving + wanted + completed;
  return moving + wanted === 0 ? null : Math.round((100 * completed) / total);
}

function text({ id, c, m }) {
  return `shard ${id} ${c} ${m.kind} ${m.phase} worker ${m.from ?? ""} worker ${m.to ?? ""} ${m.waits} ${m.reason}`.toLowerCase();
}
