import { html } from "./vendor.js";
import { store } from "./store.js";
import { formatBytes, formatCount, formatElapsed, model, formatLocation, formatWorkerStatus } from "./model.js";
import { bindParameter, selectItem } from "./route.js";
import { Grid, useIsNarrowScreen } from "./virtual.js";
import { Figure, Meter, Name, SearchField, WorkerStatusBadge } from "./parts.js";
import { Pools } from "./pools.js";

const SHORT_STATUS_LENGTH = 12;
const COUNTS_LENGTH = 19;

const NO_WORKERS_TEXT = "No worker has registered yet. Workers register at any node's gRPC address. "
  + "See docs/start/connect.md for real ones, or docs/start/try-it.md for simulated ones.";

function meterColumn(key, title) {
  return {
    key, title, width: "minmax(5.25rem, .8fr)",
    sortValue: worker => worker[key] ?? 0, cell: worker => html`<${Meter} label=${title} value=${worker[key]} />`,
  };
}

function figureColumn(key, title, width, format) {
  return {
    key, title, width, alignRight: true,
    sortValue: worker => worker[key] ?? 0, cell: worker => html`<${Figure} value=${worker[key]} format=${format} />`,
  };
}

/** Returns the table's columns, without those that no worker reports. */
function getColumns(rows, isNarrowScreen) {
  const { leaderCountByWorker } = model();
  const countLeads = worker => leaderCountByWorker.get(worker.id) ?? 0;
  // All workers count, so that a search does not change the columns.
  const workers = [...store.workers.values()];
  const isReported = key => workers.some(worker => worker[key] !== undefined);
  // A narrow screen has no room for the columns of replicas and leads, so they stand below the address.
  const renderAddress = worker => html`
    <span class="pair"><${Name} text=${worker.grpc} isSmall />${isNarrowScreen && html`
      <small class="muted">${formatCount(worker.replicas ?? 0, "replica")}, leads ${countLeads(worker)}</small>`}
    </span>`;
  // The addresses get the room that they need before the other columns share the rest.
  // So do the counts below them, unless a long status needs that room.
  const hasLongStatus = rows.some(worker => formatWorkerStatus(worker).length > SHORT_STATUS_LENGTH);
  const minLength = isNarrowScreen && !hasLongStatus ? COUNTS_LENGTH : 0;
  const addressLength = rows.reduce((longest, worker) => Math.max(longest, worker.grpc.length), minLength);
  return [
    { key: "id", title: "Worker", width: "minmax(4.5rem, .5fr)", showOnNarrowScreen: true,
      sortValue: worker => worker.id, cell: worker => html`<b>${worker.id}</b>` },
    { key: "state", title: "Health", width: `minmax(${isNarrowScreen ? 6.5 : 8.5}rem, 2fr)`, showOnNarrowScreen: true,
      sortValue: formatWorkerStatus, cell: worker => html`<${WorkerStatusBadge} worker=${worker} />` },
    { key: "grpc", title: "Address", width: `minmax(7rem, ${addressLength}ch)`, showOnNarrowScreen: true,
      sortValue: worker => worker.grpc, cell: renderAddress },
    workers.some(formatLocation) && { key: "place", title: "Location", width: "minmax(7rem, 1fr)",
      sortValue: formatLocation,
      cell: worker => formatLocation(worker)
        ? html`<${Name} text=${formatLocation(worker)} isSmall />`
        : html`<span class="muted">unknown</span>` },
    store.pools.length > 1 && { key: "pool", title: "Pool", width: "minmax(4.5rem, .7fr)",
      sortValue: worker => worker.pool, cell: worker => html`<${Name} text=${worker.pool} isSmall />` },
    isReported("cpu") && meterColumn("cpu", "CPU"),
    isReported("memory") && meterColumn("memory", "Memory"),
    isReported("disk") && meterColumn("disk", "Disk"),
    store.hasSeenQueries && figureColumn("qps", "Queries/s", "minmax(5.75rem, .6fr)"),
    isReported("vectors") && figureColumn("vectors", "Vectors", "minmax(5.25rem, .7fr)"),
    isReported("bytes") && figureColumn("bytes", "Bytes", "minmax(4.75rem, .7fr)", formatBytes),
    { key: "replicas", title: "Replicas", width: "minmax(5rem, .6fr)", alignRight: true,
      sortValue: worker => worker.replicas ?? 0, cell: worker => worker.replicas ?? 0 },
    { key: "leads", title: "Leads", width: "minmax(4rem, .5fr)", alignRight: true,
      sortValue: countLeads, cell: countLeads },
    { key: "beat", title: "Heard", width: "minmax(4.5rem, .6fr)", alignRight: true,
      sortValue: worker => -(worker.beat ?? 0), cell: worker => formatElapsed(worker.beat) },
  ].filter(Boolean);
}

/** The Workers view: a searchable table of all workers. */
export function Workers() {
  const [search, setSearch] = bindParameter("find");
  const searchText = search.trim().toLowerCase();
  const rows = [...store.workers.values()].filter(worker => !searchText
    || [worker.id, worker.grpc, worker.raft, formatWorkerStatus(worker), formatLocation(worker), worker.pool]
      .join(" ").toLowerCase().includes(searchText));
  const columns = getColumns(rows, useIsNarrowScreen());
  return html`
    <${Pools} />
    <div class="bar-top">
      <${SearchField} value=${search} onInput=${setSearch} placeholder="id, address, zone, pool, silent…" />
      <p class="muted" role="status">
        ${rows.length.toLocaleString("en")} of ${formatCount(store.workers.size, "worker")}</p>
    </div>
    ${rows.some(worker => worker.disk === undefined) && html`<p class="muted">
      Where disk use is not reported, the driver cannot see a full disk: watch those disks yourself.</p>`}
    <${Grid} label="Workers" columns=${columns} rows=${rows} rowKey=${worker => worker.id}
      onOpen=${worker => selectItem(worker.id)}
      emptyText=${store.workers.size ? "No worker matches." : NO_WORKERS_TEXT} />`;
}
