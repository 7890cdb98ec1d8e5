// The cluster as this page knows it. The feed first tells everything, then what changed; see PageChange in the server.
export const store = {
  connected: false, told: false, toldAt: 0, lostAt: 0, revision: 0, clock: 0, cluster: 0, uid: "", featureLevel: 1,
  frozen: "", paused: [], untold: [], node: null, members: [], workers: new Map(), collections: new Map(), shards: new Map(), journal: [],
  samples: [], version: 0,
};

const MOST_JOURNAL = 500;
const MOST_SAMPLES = 180;
const listeners = new Set();
let scheduled = false;

/** Calls back after changes, at most once a frame; returns how to stop. */
export function subscribe(listener) {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function changed() {
  store.version++;
  if (scheduled) return;
  scheduled = true;
  const tell = () => { scheduled = false; listeners.forEach(listener => listener()); };
  // A hidden tab gets no frames; it need not be told before it is seen again, but tests and titles should be.
  if (document.hidden) setTimeout(tell, 250); else requestAnimationFrame(tell);
}

/**
 * Connects while the page is in sight, and again whenever the connection is lost. A browser has six connections to a node for
 * all its tabs together: with a stream each, the seventh tab would stay blank.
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
      // The browser tries again by itself, unless the answer was no stream at all.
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
    told: true, connected: true, toldAt: Date.now(), revision: change.revision ?? 0, clock: change.clock ?? 0,
    cluster: change.cluster ?? 0, uid: change.uid ?? "", featureLevel: change.featureLevel ?? 1, frozen: change.frozen ?? "", paused: change.paused ?? [], untold: change.untold ?? [], node: change.node, members: change.members ?? [],
  });
  const samples = (change.samples ?? []).map(({ at, rate = 0, queries = 0 }) => ({ at: at / 1000, rate, queries }));
  store.samples = [...store.samples, ...samples].slice(-MOST_SAMPLES);
}

function put(map, values, key) {
  values?.forEach(value => map.set(key(value), value));
}
