import { html, useState } from "./vendor.js";
import { store } from "./store.js";
import { formatElapsed, model, formatLocation, formatWorkerStatus } from "./model.js";
import { Grid } from "./virtual.js";
import { Figure, Meter, WorkerStatusBadge } from "./parts.js";

const NO_WORKERS_TEXT = "No worker has registered yet. Workers register at any node's gRPC address. "
  + "See docs/connect.md for real ones, or docs/getting-started.md for simulated ones.";

/** A text that takes a second line if its column is too narrow. The tooltip has all of it. */
function LongText({ text }) {
  return html`<span class="twice anywhere" title=${text}>${text}</span>`;
}

/** The Workers view: a searchable table of all workers. */
export function Workers() {
  const [search, setSearch] = useState("");
  const { leaderCountByWorker } = model();
  const searchText = search.trim().toLowerCase();
  const rows = [...store.workers.values()].filter(worker => !searchText
    || `${worker.id} ${worker.grpc} ${worker.raft} ${formatWorkerStatus(worker)} ${formatLocation(worker)}`.toLowerCase().includes(searchText));
  // The addresses get the room that they need before the other columns share the rest.
  const addressLength = rows.reduce((longest, worker) => Math.max(longest, worker.grpc.length), 0);
  const columns = [
    { key: "id", title: "Worker", width: "minmax(4.5rem, .5fr)", showOnNarrowScreen: true, sortValue: worker => worker.id, cell: worker => html`<b>${worker.id}</b>` },
    { key: "state", title: "Health", width: "minmax(8.5rem, 2fr)", showOnNarrowScreen: true, sortValue: formatWorkerStatus, cell: worker => html`<${WorkerStatusBadge} worker=${worker} />` },
    { key: "grpc", title: "Address", width: `minmax(7rem, ${addressLength}ch)`, sortValue: worker => worker.grpc,
      cell: worker => html`<${LongText} text=${worker.grpc} />` },
    { key: "place", title: "Location", width: "minmax(7rem, 1fr)", sortValue: formatLocation,
      cell: worker => formatLocation(worker)
        ? html`<${LongText} text=${formatLocation(worker)} />`
        : html`<span class="muted">unknown</span>` },
    { key: "cpu", title: "CPU", width: "minmax(5.25rem, .8fr)", sortValue: worker => worker.cpu ?? 0, cell: worker => html`<${Meter} label="CPU" value=${worker.cpu} />` },
    { key: "memory", title: "Memory", width: "minmax(5.25rem, .8fr)", sortValue: worker => worker.memory ?? 0, cell: worker => html`<${Meter} label="Memory" value=${worker.memory} />` },
    { key: "disk", title: "Disk", width: "minmax(5.25rem, .8fr)",
      sortValue: worker => worker.disk ?? 0, cell: worker => html`<${Meter} label="Disk" value=${worker.disk} />` },
    { key: "qps", title: "Queries/s", width: "minmax(5.75rem, .6fr)", alignRight: true,
      sortValue: worker => worker.qps ?? 0, cell: worker => html`<${Figure} value=${worker.qps} />` },
    { key: "vectors", title: "Vectors", width: "minmax(5.25rem, .7fr)", alignRight: true,
      sortValue: worker => worker.vectors ?? 0, cell: worker => html`<${Figure} value=${worker.vectors} />` },
    { key: "replicas", title: "Replicas", width: "minmax(5rem, .6fr)", alignRight: true, showOnNarrowScreen: true, sortValue: worker => worker.replicas ?? 0, cell: worker => worker.replicas ?? 0 },
    { key: "leads", title: "Leads", width: "minmax(4rem, .5fr)", alignRight: true, showOnNarrowScreen: true, sortValue: worker => leaderCountByWorker.get(worker.id) ?? 0, cell: worker => leaderCountByWorker.get(worker.id) ?? 0 },
    { key: "beat", title: "Heard", width: "minmax(4.5rem, .6fr)", alignRight: true, sortValue: worker => -(worker.beat ?? 0), cell: worker => formatElapsed(worker.beat) },
  ];
  return html`
    <div class="bar-top">
      <label>Find <input type="search" value=${search} onInput=${event => setSearch(event.target.value)} placeholder="id, address, zone, silent…" /></label>
      <p class="muted" role="status">${rows.length.toLocaleString("en")} of ${store.workers.size.toLocaleString("en")} workers</p>
    </div>
    ${rows.some(worker => worker.disk === undefined) && html`<p class="muted">
      Where disk use is not reported, the driver cannot see a full disk: watch those disks yourself.</p>`}
    <${Grid} label="Workers" columns=${columns} rows=${rows} rowKey=${worker => worker.id}
      onOpen=${worker => { location.hash = `#/workers/${worker.id}`; }}
      emptyText=${store.workers.size ? "No worker matches." : NO_WORKERS_TEXT} />`;
}
