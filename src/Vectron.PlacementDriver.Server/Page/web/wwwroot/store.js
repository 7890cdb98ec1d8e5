// The page's copy of the cluster state. The feed sends the full state, then only changes; see PageChange in the server.
export const store = {
  connected: false, loaded: false, updatedAt: 0, revision: 0, clock: 0, cluster: 0, uid: "", featureLevel: 1,
  health: null, node: null, members: [], workers: new Map(), collections: new Map(), shards: new Map(), events: [],
  shardSizes: new Map(), collectionSizes: new Map(), samples: [], hasSeenQueries: false, version: 0,
  currentUntil: 0, splits: [], pools: [],
};

// A node sends a message at least every five seconds, even if nothing has changed.
const OUTDATED_AFTER_MS = 8000;
const MAX_EVENTS = 500;
const MAX_SAMPLES = 180;
const listeners = new Set();
let isNotificationScheduled = false;
let lastEventKey = 0;

/** Calls the listener after the store changes, at most once per frame. Returns a function that unsubscribes. */
export function subscribe(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Whether the node that serves this page has no leader, so that its state may be outdated. */
export function isUnavailable() {
  return store.health?.status === "unavailable";
}

/** Returns the time since the node's last message. */
export function getAgeMs() {
  return Date.now() - store.updatedAt;
}

/** Whether the node has died, hangs or is out of reach, so that the present state is unknown. */
export function isOutdated() {
  return store.loaded && (!store.connected || getAgeMs() >= OUTDATED_AFTER_MS);
}

/** Whether the page shows the past, because its node does not answer or does not serve. */
export function showsOldData() {
  return isOutdated() || isUnavailable();
}

/** Returns the time since the data was last known to be current; null if the node has never had any. */
export function getDataAgeMs() {
  if (!isUnavailable()) return getAgeMs();
  return store.currentUntil ? store.clock - store.currentUntil + getAgeMs() : null;
}

function notifyChanged() {
  store.version++;
  if (isNotificationScheduled) return;
  isNotificationScheduled = true;
  const notify = () => { isNotificationScheduled = false; listeners.forEach(listener => listener()); };
  // A hidden tab gets no animation frames, but its title must still update.
  if (document.hidden) setTimeout(notify, 250); else requestAnimationFrame(notify);
}

/**
 * Connects to the feed while the tab is visible, and reconnects after a failure. A browser allows only six connections
 * to a node across all tabs, so a hidden tab must close its connection.
 */
export function connect(url = "api/feed") {
  let currentSource = null;
  const openFeed = () => {
    if (currentSource || document.hidden) return;
    const source = currentSource = new EventSource(url);
    source.onmessage = message => { applyChange(JSON.parse(message.data)); notifyChanged(); };
    source.onerror = () => {
      if (source !== currentSource) return;
      store.connected = false;
      notifyChanged();
      // The browser retries by itself, unless the response was not an event stream.
      if (source.readyState === EventSource.CLOSED) { currentSource = null; setTimeout(openFeed, 2000); }
    };
  };
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) { currentSource?.close(); currentSource = null; } else openFeed();
    notifyChanged();
  });
  openFeed();
  setInterval(notifyChanged, 1000);
}

function applyChange(change) {
  if (change.whole) {
    store.workers.clear();
    store.collections.clear();
    store.shards.clear();
    store.shardSizes.clear();
    store.collectionSizes.clear();
    store.samples = [];
  }
  upsertAll(store.workers, change.workers, worker => worker.id);
  upsertAll(store.collections, change.collections, collection => collection.name);
  upsertAll(store.shards, change.shards, shard => shard.id);
  change.workersGone?.forEach(id => store.workers.delete(id));
  change.collectionsGone?.forEach(name => store.collections.delete(name));
  change.shardsGone?.forEach(id => store.shards.delete(id));
  change.sizes?.forEach(applySize);
  const newEvents = change.history.events.map(event => ({ ...event, key: ++lastEventKey })).reverse();
  const keptEvents = change.whole || change.history.whole ? [] : store.events;
  store.events = [...newEvents, ...keptEvents].slice(0, MAX_EVENTS);
  Object.assign(store, {
    loaded: true, connected: true, updatedAt: Date.now(), revision: change.revision ?? 0, clock: change.clock ?? 0,
    cluster: change.cluster ?? 0, uid: change.uid ?? "", featureLevel: change.featureLevel ?? 1, health: change.health, node: change.node, members: change.members ?? [],
  });
  store.splits = change.splits ?? [];
  store.pools = change.pools ?? [];
  // A node that does not serve still sends messages, but its state stands still.
  store.currentUntil = isUnavailable() ? Math.max(store.currentUntil, change.stateClock ?? 0) : store.clock;
  const samples = (change.samples ?? []).map(({ at, rate = 0, queries = 0 }) => ({ at: at / 1000, rate, queries }));
  store.samples = [...store.samples, ...samples].slice(-MAX_SAMPLES);
  // A worker that does not count queries sends 0. Once any has counted some, 0 is a measurement, and must stay visible.
  store.hasSeenQueries ||= samples.some(sample => sample.queries) || (change.workers ?? []).some(worker => worker.qps);
}

// See PageSize in the server.
function applySize({ id, name, v: vectors, b: bytes }) {
  const [sizes, key] = id ? [store.shardSizes, id] : [store.collectionSizes, name];
  if (vectors === undefined) sizes.delete(key); else sizes.set(key, { vectors, bytes });
}

function upsertAll(map, values, getKey) {
  values?.forEach(value => map.set(getKey(value), value));
}
