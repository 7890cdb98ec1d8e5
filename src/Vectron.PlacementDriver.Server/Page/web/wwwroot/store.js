// The cluster as this page knows it. The feed sends the whole state, then the changes; see PageChange in the server.
export const store = {
  connected: false, loaded: false, updatedAt: 0, lostAt: 0, revision: 0, clock: 0, cluster: 0, uid: "", featureLevel: 1,
  health: null, node: null, members: [], workers: new Map(), collections: new Map(), shards: new Map(), journal: [],
  samples: [], version: 0,
};

const MOST_JOURNAL = 500;
const MOST_SAMPLES = 180;
const listeners = new Set();
let scheduled = false;

/** Calls back after changes, at most once a frame; returns a function that unsubscribes. */
export function subscribe(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function changed() {
  store.version++;
  if (scheduled) return;
  scheduled = true;
  const notify = () => { scheduled = false; listeners.forEach(listener => listener()); };
  // A hidden tab gets no animation frames, but its title must still update.
  if (document.hidden) setTimeout(notify, 250); else requestAnimationFrame(notify);
}

/**
 * Connects while the tab is visible, and reconnects after a failure. All tabs of a browser share six connections to a node,
 * so hidden tabs must release theirs.
 */
export function connect(url = "api/feed") {
  let source = null;
  const open = () => {
    if (source || document.hidden) return;
    const opened = source = new EventSource(url);
    opened.onopen = () => { store.connected = true; changed(); };
    opened.onmessage = message => { apply(JSON.parse(message.data)); changed(); };
    opened.onerror = () => {
      if (opened !== source) return;
      if (store.connected) store.lostAt = Date.now();
      store.connected = false;
      changed();
      // The browser retries by itself, unless the response was not an event stream.
      if (opened.readyState === EventSource.CLOSED) { source = null; setTimeout(open, 2000); }
    };
  };
  document.addEventListener("visibilitychange", () => {
    if (document.hidden) { source?.close(); source = null; } else open();
  });
  open();
  setInterval(changed, 1000);
}

function apply(change) {
  if (change.whole) {
    store.workers.clear();
    store.collections.clear();
    store.shards.clear();
    store.journal = [];
    store.samples = [];
  }
  put(store.workers, change.workers, worker => worker.id);
  put(store.collections, change.collections, collection => collection.name);
  put(store.shards, change.shards, shard => shard.id);
  change.workersGone?.forEach(id => store.workers.delete(id));
  change.collectionsGone?.forEach(name => store.collections.delete(name));
  change.shardsGone?.forEach(id => store.shards.delete(id));
  if (change.journal?.length) {
    store.journal = [...change.journal.toReversed(), ...store.journal].slice(0, MOST_JOURNAL);
  }
  Object.assign(store, {
    loaded: true, connected: true, updatedAt: Date.now(), revision: change.revision ?? 0, clock: change.clock ?? 0,
    cluster: change.cluster ?? 0, uid: change.uid ?? "", featureLevel: change.featureLevel ?? 1, health: change.health, node: change.node, members: change.members ?? [],
  });
  const samples = (change.samples ?? []).map(({ at, rate = 0, queries = 0 }) => ({ at: at / 1000, rate, queries }));
  store.samples = [...store.samples, ...samples].slice(-MOST_SAMPLES);
}

function put(map, values, key) {
  values?.forEach(value => map.set(key(value), value));
}
