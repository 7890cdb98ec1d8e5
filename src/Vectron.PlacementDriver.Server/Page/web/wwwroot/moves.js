import { html } from "./vendor.js";
import { store, isUnavailable } from "./store.js";
import { formatElapsed, formatCount, model, formatCompact } from "./model.js";
import { usePolledAnswer } from "./polling.js";
import { bindParameter, selectItem } from "./route.js";
import { Grid, useIsNarrowScreen } from "./virtual.js";
import { Name, SearchField } from "./parts.js";

// The overall progress is expensive to compute, so only this view asks for it.
const POLL_PAUSE_MS = 4000;

/**
 * The Moves view: the moves in progress, with their phases and reasons.
 * Each row is a shard: `shard.m` is its move, and `shard.c` is the name of its collection.
 */
export function Moves() {
  const progress = usePolledAnswer("api/progress", POLL_PAUSE_MS);
  const [search, setSearch] = bindParameter("find");
  const movingShards = model().movingShards;
  const rows = movingShards.filter(shard => getSearchText(shard).includes(search.trim().toLowerCase()));
  // A narrow screen has room for three columns, so two of them show two values each.
  const columns = useIsNarrowScreen() ? [
    { key: "id", title: "Shard", width: "6.25rem", showOnNarrowScreen: true,
      sortValue: shard => shard.id, cell: shard => shard.id },
    { key: "kind", title: "Move", width: "minmax(5.5rem, .8fr)", showOnNarrowScreen: true,
      sortValue: shard => shard.m.kind,
      cell: shard => html`<span class="pair">${shard.m.kind}
        <small class="muted">${shard.m.from || "–"} → ${shard.m.to || "–"}</small></span>` },
    { key: "phase", title: "Phase and reason", width: "minmax(6.75rem, 2fr)", showOnNarrowScreen: true,
      sortValue: shard => shard.m.phase,
      cell: shard => html`<span class="pair">${shard.m.phase}
        <small class="muted clip" title=${shard.m.reason}>${shard.m.reason}</small></span>` },
  ] : [
    { key: "id", title: "Shard", width: "6.25rem", sortValue: shard => shard.id, cell: shard => shard.id },
    { key: "c", title: "Collection", width: "minmax(7rem, 1fr)",
      sortValue: shard => shard.c, cell: shard => html`<${Name} text=${shard.c} />` },
    { key: "kind", title: "Move", width: "minmax(6rem, .7fr)", sortValue: shard => shard.m.kind, cell: shard => shard.m.kind },
    { key: "from", title: "From", width: "minmax(4rem, .5fr)", alignRight: true, sortValue: shard => shard.m.from ?? 0, cell: shard => shard.m.from || "–" },
    { key: "to", title: "To", width: "minmax(4rem, .5fr)", alignRight: true, sortValue: shard => shard.m.to ?? 0, cell: shard => shard.m.to || "–" },
    { key: "phase", title: "Phase", width: "minmax(9rem, 1fr)", sortValue: shard => shard.m.phase, cell: shard => html`${shard.m.phase}${shard.m.behind ? html` <small class="muted">${formatCompact(shard.m.behind)} behind</small>` : ""}` },
    { key: "since", title: "For", width: "minmax(4rem, .5fr)", alignRight: true, sortValue: shard => -shard.m.since, cell: shard => formatElapsed(shard.m.since) },
    { key: "waits", title: "Waits for", width: "minmax(10rem, 2.5fr)", sortValue: shard => shard.m.waits, cell: shard => html`<span class="twice" title=${shard.m.waits}>${shard.m.waits}</span>` },
  ];
  return html`
    <section class="card" aria-label="Progress" aria-live="polite">
      ${isUnavailable() ? html`<p class="muted">No move starts or continues while the driver is unavailable.</p>` : !progress ? html`<p class="muted">Loading…</p>` : html`
        ${getPercentComplete(progress) !== null && html`<progress max="100" value=${getPercentComplete(progress)} aria-label="Share of moves completed">${getPercentComplete(progress)}%</progress>`}
        <ul class="findings">${(progress.sentences ?? [progress.error]).map(message => html`
          <li key=${message}>${message}</li>`)}</ul>`}
    </section>
    <div class="bar-top">
      <${SearchField} value=${search} onInput=${setSearch} placeholder="shard, collection, worker, drain…" />
      <p class="muted" role="status">
        ${rows.length < movingShards.length && `${rows.length.toLocaleString("en")} of `}
        ${formatCount(movingShards.length, "move")} in progress</p>
    </div>
    <${Grid} label="Moves" columns=${columns} rows=${rows} rowKey=${shard => shard.id}
      onOpen=${shard => selectItem(shard.id)}
      emptyText=${movingShards.length ? "No move matches." : describeNoMoves()} />`;
}

function describeNoMoves() {
  return store.splits.length ? "No replica moves, but a split or merge is under way." : "No moves in progress.";
}

/** Returns the completed percentage of the present run of moves; null if none is running or pending. */
function getPercentComplete({ remaining = 0, completed = 0 }) {
  return remaining === 0 ? null : Math.round((100 * completed) / (remaining + completed));
}

function getSearchText({ id, c: collection, m: move }) {
  return `shard ${id} ${collection} ${move.kind} ${move.phase} worker ${move.from ?? ""} worker ${move.to ?? ""} ${move.waits} ${move.reason}`.toLowerCase();
}
