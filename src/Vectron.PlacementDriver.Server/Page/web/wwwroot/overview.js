import { html } from "./vendor.js";
import { store, showsOldData } from "./store.js";
import { model, formatCompact, formatCount } from "./model.js";
import { LevelBar } from "./parts.js";
import { Advice } from "./advice.js";
import { LiveChart } from "./charts.js";
import { NodeCards } from "./nodes.js";
import { ActivityList } from "./activity.js";

const RECENT_ENTRY_COUNT = 8;

/** The Overview view: a summary of the cluster. */
export function Overview() {
  const { problems, counts, movingShards } = model();
  const { workers: workerCountByStatus, leaderless = 0, replicas = 0 } = store.health;
  const shardCount = counts.full + counts.reduced + counts.no_majority + counts.none;
  const otherStatusCounts = Object.entries(workerCountByStatus).filter(([status, n]) => n && status !== "up").map(([status, n]) => `${n} ${status}`);
  return html`
    <${FailingWrites} shardCount=${shardCount} />
    ${problems.length
      ? html`<ul class="problems card" aria-label="Problems">${problems.map((problem, position) => html`
          <li key=${position} data-severity=${problem.severity}>
            <span>${problem.isRisk && html`<span class="badge">risk</span> `}<a href=${problem.link}>${problem.text}</a>
              ${problem.notes?.map((note, index) => html`
                <small key=${index}><${Advice} text=${note} commands=${problem.commands} /></small>`)}
              ${problem.effects?.map((effect, index) => html`
                <small key=${index} class="effect muted">${effect}</small>`)}
            </span>
          </li>`)}</ul>`
      : !showsOldData() && html`<p class="well card">
          ${`No problems: node ${store.node.leader} leads in term ${store.node.term}, `
            + `and ${workerCountByStatus.up} of ${formatCount(store.workers.size, "worker")} `
            + `${workerCountByStatus.up === 1 ? "serves" : "serve"} ${formatCount(shardCount, "shard")}.`}</p>`}
    <section class="tiles" aria-label="Counts">
      <${Tile} title="Workers up" value=${`${workerCountByStatus.up}`} total=${store.workers.size} note=${otherStatusCounts.join(", ")} link="#/workers" />
      <${Tile} title="Collections" value=${formatCompact(store.collections.size)} link="#/collections" />
      <${Tile} title="Shards" value=${formatCompact(shardCount)} note=${leaderless ? `${formatCompact(leaderless)} without leader` : "all have a leader"} link="#/shards" />
      <${Tile} title="Replicas" value=${formatCompact(replicas)} note=${formatReplicaRange()} link="#/workers" />
      <${Tile} title="Moves" value=${formatCompact(movingShards.length)} note=${movingShards.length ? "in progress" : "none in progress"} link="#/moves" />
      <${VectorTile} />
    </section>
    <section class="card" aria-labelledby="redundancy"><h2 id="redundancy">Shards by redundancy</h2><${LevelBar} counts=${counts} /><${ZoneLosses} /></section>
    <section aria-labelledby="nodes"><h2 id="nodes">Nodes of the placement driver</h2><${NodeCards} /></section>
    <section class="charts" aria-label="Live">
      <${LiveChart} title="State changes" unit="per second" samples=${store.samples} getValue=${sample => sample.rate} />
      ${store.hasSeenQueries && html`
        <${LiveChart} title="Queries on all workers" unit="per second" samples=${store.samples}
          getValue=${sample => sample.queries} />`}
    </section>
    <section class="card" aria-labelledby="recent"><h2 id="recent">Recent</h2>
      ${store.events.length ? html`<${ActivityList} entries=${store.events.slice(0, RECENT_ENTRY_COUNT)} />
        <p><a href="#/activity">All activity</a></p>` : html`<p class="muted">Nothing has happened yet.</p>`}
    </section>`;
}

// The list of problems begins with the causes, and has what clients suffer only among their effects.
function FailingWrites({ shardCount }) {
  const { unwritable = 0 } = store.health;
  return unwritable > 0 && html`<p class="failing card">
    <b>Writes fail</b> on ${unwritable.toLocaleString("en")} of ${formatCount(shardCount, "shard")}.</p>`;
}

function Tile({ title, value, total, note, link }) {
  return html`<a class="tile card" href=${link}><span>${title}</span><b>${value}${total !== undefined && html`<small> of ${total}</small>`}</b><small>${note ?? ""}\u00a0</small></a>`;
}

function ZoneLosses() {
  const { zones = [] } = store.health;
  if (!zones.length) return null;
  const counts = zones.map(({ zone, stoppedShardCount = 0 }) => `${zone}: ${formatCompact(stoppedShardCount)}`);
  return html`<p id="zone-losses" class="muted">Shards that a zone's loss would stop now: ${counts.join(", ")}</p>`;
}

function VectorTile() {
  const counts = [...store.workers.values()].map(worker => worker.vectors).filter(Boolean);
  if (!counts.length) return null;
  const total = formatCompact(counts.reduce((sum, count) => sum + count));
  const note = counts.length < store.workers.size
    ? `${counts.length} of ${store.workers.size} workers report`
    : "each replica counts";
  return html`<${Tile} title="Vectors" value=${total} note=${note} link="#/workers" />`;
}

function formatReplicaRange() {
  const replicaCounts = [...store.workers.values()].filter(worker => worker.health === "up" && !worker.searchOnly).map(worker => worker.replicas ?? 0);
  if (!replicaCounts.length) return "";
  const [min, max] = [Math.min(...replicaCounts), Math.max(...replicaCounts)];
  return min === max ? `${min} on each worker` : `${min} to ${max} on a worker`;
}
