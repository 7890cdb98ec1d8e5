// Groups and sorts the state for display. The node evaluates the health of workers and shards; this page only shows it.
import { store } from "./store.js";

/** The statuses of a shard, best first, by their names in the style sheet. */
export const LEVELS = {
  full: "all replicas are live and complete",
  reduced: "serving with reduced redundancy",
  no_majority: "writes fail: no majority is live",
  none: "no replica is live",
  retiring: "waiting for its workers to drop it",
  forming: "part of an unfinished split or merge",
};

/** The colour of each worker status. */
export const WORKER_LEVELS = { up: "full", joining: "reduced", impaired: "reduced", silent: "no_majority", down: "none", retired: "retiring" };

const MUCH_LAG = 1000;
const LITTLE_SPACE = 0.1;

let known = { version: -1 };

/** The grouped state; computed once per change. */
export function model() {
  if (known.version !== store.version) known = group();
  return known;
}

function group() {
  const levels = new Map();
  const leads = new Map();
  const byCollection = new Map();
  for (const name of store.collections.keys()) byCollection.set(name, []);
  const moving = [];
  for (const shard of store.shards.values()) {
    levels.set(shard.id, levelOf(shard.h));
    if (shard.m) moving.push(shard);
    if (shard.gone) continue;
    if (shard.l) leads.set(shard.l, (leads.get(shard.l) ?? 0) + 1);
    byCollection.get(shard.c)?.push(shard);
  }
  for (const shards of byCollection.values()) shards.sort((a, b) => (a.s < b.s ? -1 : 1));
  const counts = Object.fromEntries(Object.entries(store.health.shards).map(([status, n]) => [levelOf(status), n]));
  counts.retiring = store.health.retiring ?? 0;
  return { version: store.version, counts, levels, leads, byCollection, moving, problems: [...nodeProblems(), ...findings()] };
}

function levelOf(status) {
  return status.replace(" ", "_");
}

function findings() {
  const { findings: all, omitted } = store.health;
  const shown = all.map(finding => ({
    severity: finding.severity === "error" ? "critical" : "warning",
    degrades: finding.degrades,
    text: capitalize(finding.problem),
    notes: [finding.outlook, finding.advice].filter(Boolean).map(capitalize),
    link: linkOf(finding),
  }));
  return omitted ? [...shown, { severity: "warning", text: `${count(omitted, "more finding")}: run vectron-pd doctor`, link: "#/overview" }] : shown;
}

function linkOf({ shards = [], workers = [] }) {
  return shards.length ? `#/shards/${shards[0]}` : workers.length ? `#/workers/${workers[0]}` : "#/activity";
}

// The driver's own nodes are not part of the replicated state, so the health report does not cover them.
function nodeProblems() {
  const found = [];
  const add = (severity, text, link = "#/nodes") => found.push({ severity, degrades: severity === "critical", text, link });
  const node = store.node;
  if (node?.waitingFor) add("critical", `Node ${node.id} does not serve: ${node.waitingFor}`);
  for (const member of store.members) {
    if (member.problem) add("critical", `Node ${member.id}: ${member.problem}`);
    else if (member.waitingFor && member.id !== node.id) add("critical", `Node ${member.id} does not serve: ${member.waitingFor}`);
    else if (lagOf(member) > MUCH_LAG) add("warning", `Node ${member.id} is ${lagOf(member).toLocaleString("en")} entries behind`);
    for (const notice of member.notices ?? []) add("warning", capitalize(notice), "#/workers");
    if (member.diskTotal && member.diskFree / member.diskTotal < LITTLE_SPACE) add("warning", `The disk of node ${member.id} is ${Math.round(100 - (100 * member.diskFree) / member.diskTotal)}% full`);
  }
  return found;
}

function capitalize(text) {
  // Names of settings and commands keep their case.
  return /^[a-z]+\b(?![-_])/.test(text) ? `${text[0].toUpperCase()}${text.slice(1)}` : text;
}

/** A worker's status, followed by what an operator has asked of it. */
export function statusOf(worker) {
  return [worker.health, worker.draining && "draining", worker.maintenance && "in maintenance"].filter(Boolean).join(", ");
}

/** Entries of the leader's log that a node does not have. */
export function lagOf(member) {
  const leader = store.members.find(other => other.id === store.node.leader);
  return Math.max(0, (leader?.lastIndex ?? store.node.lastIndex ?? 0) - (member.lastIndex ?? 0));
}

/** "1 shard", "2 shards". */
export function count(n, thing, things = `${thing}s`) {
  return `${n.toLocaleString("en")} ${n === 1 ? thing : things}`;
}

/** The time since a moment on the cluster's clock, such as "5 min". */
export function ago(unixMs) {
  if (!unixMs) return "never";
  const seconds = Math.max(0, Math.round((store.clock - unixMs) / 1000));
  return seconds < 60 ? `${seconds} s` : seconds < 3600 ? `${Math.floor(seconds / 60)} min` : seconds < 86400 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86400)} d`;
}

/** A number in compact form. */
export function short(n = 0) {
  return new Intl.NumberFormat("en", { notation: n >= 10000 ? "compact" : "standard", maximumFractionDigits: 1 }).format(n);
}

/** A size in the largest fitting unit. */
export function bytes(n = 0) {
  const step = Math.min(4, Math.floor(Math.log2(Math.max(1, n)) / 10));
  return `${new Intl.NumberFormat("en", { maximumSignificantDigits: 3 }).format(n / 1024 ** step)} ${["B", "KiB", "MiB", "GiB", "TiB"][step]}`;
}

/** Region, zone and rack, as far as known. */
export function place(worker) {
  return [worker.region, worker.zone, worker.rack].filter(Boolean).join(" / ");
}
