import { html } from "./vendor.js";
import { store } from "./store.js";
import {
  LEVEL_DESCRIPTIONS, formatBytes, formatCompact, formatCount, formatElapsed, matchesShardId, model,
} from "./model.js";
import { bindParameter, selectItem } from "./route.js";
import { Grid } from "./virtual.js";
import { Figure, Name, SearchField, ShardStatusBadge } from "./parts.js";

const LEVELS_WORST_FIRST = ["none", "no_majority", "reduced", "full"];

const POOL_COLUMN = {
  key: "pool", title: "Pool", width: "minmax(4.5rem, .7fr)",
  sortValue: row => row.pool, cell: row => html`<${Name} text=${row.pool} isSmall />`,
};

// An unknown size sorts below an empty collection.
function sizeColumn(key, title, format) {
  const getValue = row => store.collectionSizes.get(row.name)?.[key];
  return {
    key, title, width: "minmax(5.25rem, .7fr)", alignRight: true, showOnNarrowScreen: key === "bytes",
    sortValue: row => getValue(row) ?? -1, cell: row => html`<${Figure} value=${getValue(row)} format=${format} />`,
  };
}

function describeShards(row) {
  const isSplitting = store.splits.some(split => split.collection === row.name);
  return html`<span class="pair">${row.shards}${isSplitting && html`<small class="muted">changing</small>`}</span>`;
}

/** The Collections view: a searchable table of all collections. */
export function Collections() {
  const [search, setSearch] = bindParameter("find");
  const { byCollection, levels } = model();
  const searchText = search.trim().toLowerCase();
  const rows = [...store.collections.values()]
    .filter(collection => collection.name.toLowerCase().includes(searchText)
      || byCollection.get(collection.name).some(shard => matchesShardId(shard, searchText)))
    .map(collection => {
      const shards = byCollection.get(collection.name) ?? [];
      const shardLevels = new Set(shards.map(shard => levels.get(shard.id)));
      return { ...collection, shards: shards.length, shardsWithLeader: shards.filter(shard => shard.led).length, worstLevel: LEVELS_WORST_FIRST.find(level => shardLevels.has(level)) ?? "full" };
    });
  const sizeColumns = [sizeColumn("vectors", "Vectors", formatCompact), sizeColumn("bytes", "Size", formatBytes)];
  const columns = [
    { key: "name", title: "Collection", width: "minmax(9rem, 2fr)", showOnNarrowScreen: true,
      sortValue: row => row.name, cell: row => html`<b><${Name} text=${row.name} /></b>` },
    { key: "worst", title: "Worst shard", width: "minmax(7rem, 1fr)", showOnNarrowScreen: true, sortValue: row => LEVELS_WORST_FIRST.indexOf(row.worstLevel), cell: row => html`<${ShardStatusBadge} level=${row.worstLevel} />` },
    { key: "shards", title: "Shards", width: "minmax(4.5rem, .6fr)", alignRight: true,
      showOnNarrowScreen: !store.collectionSizes.size, sortValue: row => row.shards, cell: describeShards },
    ...(store.collectionSizes.size ? sizeColumns : []),
    ...(store.pools.length > 1 ? [POOL_COLUMN] : []),
    { key: "led", title: "Led", width: "minmax(4rem, .6fr)", alignRight: true, sortValue: row => row.shardsWithLeader, cell: row => row.shardsWithLeader },
    { key: "factor", title: "Replicas", width: "minmax(5rem, .6fr)", alignRight: true, sortValue: row => row.factor, cell: row => row.factor },
    { key: "dimension", title: "Dimension", width: "minmax(6.25rem, .6fr)", alignRight: true, sortValue: row => row.dimension, cell: row => row.dimension },
    { key: "distance", title: "Distance", width: "minmax(5.5rem, .6fr)", sortValue: row => row.distance, cell: row => row.distance },
    { key: "created", title: "Age", width: "minmax(4rem, .5fr)", alignRight: true, sortValue: row => -(row.created ?? 0), cell: row => formatElapsed(row.created) },
  ];
  return html`
    <div class="bar-top">
      <${SearchField} value=${search} onInput=${setSearch} placeholder="name or shard id" />
      <p class="muted" role="status">
        ${rows.length.toLocaleString("en")} of ${formatCount(store.collections.size, "collection")}</p>
    </div>
    <${Grid} label="Collections" columns=${columns} rows=${rows} rowKey=${row => row.name}
      onOpen=${row => selectItem(row.name)}
      emptyText=${store.collections.size ? "No collection matches." : "There is no collection yet."} />
    <p class="muted">${LEVELS_WORST_FIRST.toReversed().map(level => `${level.replace("_", " ")}: ${LEVEL_DESCRIPTIONS[level]}`).join(" · ")}</p>`;
}
