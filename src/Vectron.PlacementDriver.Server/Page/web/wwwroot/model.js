// Groups and sorts the state for display. The node evaluates the health of nodes, workers and shards; this page only shows it.
// PageShard in the server documents the short field names of a shard (c, s, h, l, m).
import { store } from "./store.js";

/** The description of each level, best first. A level is a shard status as the style sheet names it. */
export const LEVEL_DESCRIPTIONS = {
  full: "all replicas are live and complete",
  reduced: "serving with reduced redundancy",
  no_majority: "no majority is live",
  none: "no replica is live",
  retiring: "waiting for its workers to drop it",
  forming: "part of an unfinished split or merge",
};

/** Maps each worker status to the level whose colour and symbol it uses. */
export const WORKER_LEVELS = { up: "full", joining: "reduced", impaired: "reduced", silent: "no_majority", down: "none", retired: "retiring" };

let cachedModel = { version: -1 };

/** Returns the state grouped for display. The result is cached until the store changes. */
export function model() {
  if (cachedModel.version !== store.version) cachedModel = buildModel();
  return cachedModel;
}

function buildModel() {
  const levels = new Map();
  const leaderCountByWorker = new Map();
  const byCollection = new Map();
  for (const name of store.collections.keys()) byCollection.set(name, []);
  const formingByCollection = new Map();
  const movingShards = [];
  for (const shard of store.shards.values()) {
    levels.set(shard.id, toLevel(shard.h));
    if (shard.m) movingShards.push(shard);
    if (shard.gone) continue;
    if (shard.led) leaderCountByWorker.set(shard.l, (leaderCountByWorker.get(shard.l) ?? 0) + 1);
    if (shard.h !== "forming") byCollection.get(shard.c)?.push(shard);
    else if (formingByCollection.has(shard.c)) formingByCollection.get(shard.c).push(shard);
    else formingByCollection.set(shard.c, [shard]);
  }
  for (const shards of [...byCollection.values(), ...formingByCollection.values()]) {
    shards.sort((a, b) => (a.s < b.s ? -1 : 1));
  }
  const counts = Object.fromEntries(Object.entries(store.health.shards).map(([status, n]) => [toLevel(status), n]));
  counts.retiring = store.health.retiring ?? 0;
  return {
    version: store.version, counts, levels, leaderCountByWorker, byCollection, formingByCollection, movingShards,
    problems: getProblems(),
  };
}

function toLevel(status) {
  return status.replace(" ", "_");
}

function getProblems() {
  const { causes, omitted } = store.health;
  const problems = causes.map(({ finding, isError, degrades, notes, effects }) => ({
    severity: isError ? "critical" : "warning",
    isRisk: !degrades,
    text: capitalize(finding.problem),
    notes: notes.map(capitalize),
    commands: finding.commands,
    effects: effects.map(capitalize),
    link: getFindingLink(finding),
  }));
  if (!omitted) return problems;
  const text = formatCount(omitted, "more finding");
  const command = "vectron-pd doctor";
  const notes = [`Run '${command}'.`];
  return [...problems, { severity: "warning", text, notes, commands: [command], link: "#/overview" }];
}

function getFindingLink({ shards = [], workers = [], nodes = [] }) {
  return shards.length ? `#/shards/${shards[0]}` : workers.length ? `#/workers/${workers[0]}` : nodes.length ? "#/nodes" : "#/activity";
}

/** Whether a search is for the shard's id or its last digits. */
export function matchesShardId(shard, search) {
  return `${shard.id}`.endsWith(search);
}

/** Makes a clause begin like a sentence. */
export function capitalize(text) {
  // Names of settings and commands keep their case.
  return /^[a-z]+\b(?![-_])/.test(text) ? `${text[0].toUpperCase()}${text.slice(1)}` : text;
}

/** Formats a worker's health, followed by "suspect", its incomplete copies, "draining" or "drained", and "in maintenance" where they apply. */
export function formatWorkerStatus(worker) {
  const incomplete = worker.incomplete
    && formatCount(worker.incomplete, "unverified or incomplete copy", "unverified or incomplete copies");
  return [worker.health, worker.suspect && "suspect", incomplete, worker.draining && (worker.drained ? "drained" : "draining"), worker.maintenance && "in maintenance"].filter(Boolean).join(", ");
}

/** Formats a number with its noun, such as "1 shard" or "2 shards". */
export function formatCount(n, singular, plural = `${singular}s`) {
  return `${n.toLocaleString("en")} ${n === 1 ? singular : plural}`;
}

/** Formats the time elapsed since a timestamp, measured by the cluster's clock, such as "5 min". */
export function formatElapsed(unixMs) {
  return unixMs ? formatDuration(store.clock - unixMs) : "never";
}

/** Formats a duration in the largest unit that fits, such as "5 min". */
export function formatDuration(ms) {
  const seconds = Math.max(0, Math.round(ms / 1000));
  return seconds < 60 ? `${seconds} s` : seconds < 3600 ? `${Math.floor(seconds / 60)} min` : seconds < 86400 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86400)} d`;
}

/** Formats a number, abbreviated from 10,000 upward, such as "12.3K". */
export function formatCompact(n = 0) {
  return new Intl.NumberFormat("en", { notation: n >= 10000 ? "compact" : "standard", maximumFractionDigits: 1 }).format(n);
}

/** Formats a byte count in the largest unit that fits, such as "1.5 GiB". */
export function formatBytes(n = 0) {
  const unitIndex = Math.min(4, Math.floor(Math.log2(Math.max(1, n)) / 10));
  return `${new Intl.NumberFormat("en", { maximumSignificantDigits: 3 }).format(n / 1024 ** unitIndex)} ${["B", "KiB", "MiB", "GiB", "TiB"][unitIndex]}`;
}

/** Formats the size of a shard or collection, such as "737 vectors, 369 KiB". */
export function formatSize({ vectors, bytes }) {
  return `${formatCount(vectors, "vector")}, ${formatBytes(bytes)}`;
}

/** Formats a worker's region, zone and rack, omitting any that are unknown. */
export function formatLocation(worker) {
  return [worker.region, worker.zone, worker.rack].filter(Boolean).join(" / ");
}
