import { html, memo, useEffect, useState } from "./vendor.js";
import { store } from "./store.js";
import { LEVEL_DESCRIPTIONS, model, formatCount, formatSize, matchesShardId } from "./model.js";
import { bindParameter, selectItem } from "./route.js";
import { useIsNarrowScreen, useVirtualRows } from "./virtual.js";
import { LevelBar, Name, SearchField, Splits } from "./parts.js";

const SHARDS_PER_LINE = 64;
const SHARDS_PER_NARROW_LINE = 8;
const MAX_SHARDS_PER_LABELED_LINE = 16;
const SHORT_ID_DIGITS = 3;
const FILTER_LEVELS = Object.keys(LEVEL_DESCRIPTIONS).filter(level => level !== "retiring");
const SIZE_ORDERS = ["vectors", "bytes"];
const HASH_SPACE_SIZE = 2n ** 64n;

/**
 * The Shards view: draws each shard at its position in its collection's key space, with its leader and replicas.
 * PageShard in the server documents the short field names of a shard (c, s, e, l, r, d).
 */
export function ShardMap({ selectedId }) {
  const isNarrowScreen = useIsNarrowScreen();
  const [search, setSearch] = bindParameter("find");
  const [requestedLevel, setLevelFilter] = bindParameter("health");
  const levelFilter = FILTER_LEVELS.includes(requestedLevel) ? requestedLevel : "";
  const [requestedWorkerId, setHighlightedWorkerId] = bindParameter("worker");
  const highlightedWorkerId = Number.isFinite(Number(requestedWorkerId)) ? requestedWorkerId : "";
  const [requestedOrder, setOrder] = bindParameter("sort");
  const order = SIZE_ORDERS.includes(requestedOrder) ? requestedOrder : "";
  const [activeId, setActiveId] = useState(null);
  const { levels, counts } = model();
  const shardsPerLine = isNarrowScreen ? SHARDS_PER_NARROW_LINE : SHARDS_PER_LINE;
  const shardFilter = levelFilter && (shard => levels.get(shard.id) === levelFilter);
  const lines = buildLines(order, search.trim().toLowerCase(), shardsPerLine, shardFilter);
  const lineHeight = isNarrowScreen ? 72 : 54;
  const { scroller, virtualizer } = useVirtualRows(lines, line => line.key, lineHeight);
  const items = virtualizer.getVirtualItems();
  useEffect(() => {
    const [line] = findShardPosition(lines, Number(selectedId));
    if (line >= 0) virtualizer.scrollToIndex(line);
  }, [selectedId]);
  const openShard = shard => selectItem(shard.id);
  const onKeyDown = event => {
    const [line, cell] = findShardPosition(lines, activeId);
    const positionByKey = { ArrowRight: [line, cell + 1], ArrowLeft: [line, cell - 1], ArrowDown: [line + 1, cell], ArrowUp: [line - 1, cell], PageDown: [line + 8, cell], PageUp: [line - 8, cell], Home: [0, 0], End: [lines.length - 1, 0] };
    if (event.key === "Enter" && line >= 0) {
      openShard({ id: activeId });
    } else if (positionByKey[event.key] && lines.length) {
      event.preventDefault();
      const [targetLine, targetCell] = line < 0 && event.key !== "End" ? [0, 0] : positionByKey[event.key];
      const clampedLine = Math.min(lines.length - 1, Math.max(0, targetLine));
      const shards = lines[clampedLine].shards;
      setActiveId(shards[Math.min(shards.length - 1, Math.max(0, targetCell))].id);
      virtualizer.scrollToIndex(clampedLine);
    }
  };
  const isActiveRendered = items.some(item => lines[item.index]?.shards.some(shard => shard.id === activeId));
  return html`
    <section class="card"><${LevelBar} counts=${counts} /></section>
    <div class="bar-top">
      <${SearchField} value=${search} onInput=${setSearch} placeholder="collection or shard id" />
      <label>Worker <input type="number" min="1" value=${highlightedWorkerId} onInput=${event => setHighlightedWorkerId(event.target.value)} placeholder="id" /></label>
      <label>Health <select value=${levelFilter} onChange=${event => setLevelFilter(event.target.value)}>
        <option value="">all</option>
        ${FILTER_LEVELS.map(key => html`
          <option key=${key} value=${key}>${key.replace("_", " ")}</option>`)}</select></label>
      ${store.shardSizes.size > 0 && html`
        <label>Order <select value=${order} onChange=${event => setOrder(event.target.value)}>
          <option value="">name</option>
          ${SIZE_ORDERS.map(key => html`<option key=${key} value=${key}>most ${key} in a shard</option>`)}
        </select></label>`}
      <p class="muted" role="status">${describeCounts(lines, levels)}</p>
    </div>
    <${Splits} splits=${store.splits} />
    ${!lines.length ? html`<p class="empty card">${store.shards.size ? "No shard matches." : "There is no shard yet: create a collection."}</p>` : html`
    <div class="map card">
      <div class="scroll" role="grid" aria-label="Map of the shards over the key space" aria-rowcount=${lines.length} ref=${scroller} tabindex="0"
        onKeyDown=${onKeyDown} aria-activedescendant=${isActiveRendered ? `shard-${activeId}` : undefined}>
        <div class="all" role="rowgroup" style=${{ height: `${virtualizer.getTotalSize()}px` }}>
          ${items.map(item => lines[item.index] && html`
            <${Line} key=${lines[item.index].key} line=${lines[item.index]} index=${item.index}
              top=${item.start} height=${lineHeight}
              levels=${levels} highlightedWorkerId=${Number(highlightedWorkerId)} activeId=${activeId} selectedId=${Number(selectedId)} onOpen=${openShard} onActivate=${setActiveId} />`)}
        </div>
      </div>
    </div>`}
    <p class="muted">Each cell is a shard. Its width is its share of the 64-bit hash space, starting at 0 on the left.
      ${" "}It shows the shard's id, or its last ${SHORT_ID_DIGITS} digits, above the workers that hold its replicas.
      ${" "}The leader is underlined, and a replica that is not live is in a white box.
      ${" "}A shard without a leader is striped.</p>`;
}

function describeCounts(lines, levels) {
  const shards = lines.flatMap(line => line.shards);
  const formingCount = shards.filter(shard => levels.get(shard.id) === "forming").length;
  const forming = formingCount ? `, and ${formingCount.toLocaleString("en")} forming` : "";
  return `${formatCount(shards.length - formingCount, "shard")}${forming}`;
}

function Line({ line, index, top, height, levels, highlightedWorkerId, activeId, selectedId, onOpen, onActivate }) {
  return html`
    <div role="row" aria-rowindex=${index + 1} data-index=${index} class="line"
      style=${{ minHeight: `${height}px`, transform: `translateY(${top}px)` }}>
      <div role="rowheader" class="name"><b><${Name} text=${line.name} /></b><small>${line.note}</small></div>
      <div role="presentation" class="space">
        ${line.shards.map(shard => html`
          <${Cell} key=${shard.id} shard=${shard} level=${levels.get(shard.id)} hasServingLeader=${Boolean(shard.led)} hashSpaceShare=${getHashSpaceShare(shard)}
            highlight=${getHighlight(shard, highlightedWorkerId)} size=${store.shardSizes.get(shard.id)}
            isActive=${shard.id === activeId} isSelected=${shard.id === selectedId} showsText=${line.shards.length <= MAX_SHARDS_PER_LABELED_LINE} onOpen=${onOpen} onActivate=${onActivate} />`)}
      </div>
    </div>`;
}

function getHighlight(shard, workerId) {
  if (!workerId) return "";
  if (shard.led && shard.l === workerId) return "leads";
  return shard.r.includes(workerId) ? "holds" : "dim";
}

const Cell = memo(({
  shard, size, level, hasServingLeader, hashSpaceShare, highlight, isActive, isSelected, showsText, onOpen, onActivate,
}) => {
  const leaderText = hasServingLeader ? `leader worker ${shard.l}` : "no leader";
  const notLiveText = shard.d ? `, not live on ${shard.d.join(", ")}` : "";
  const sizeText = size ? `${formatSize(size)}, ` : "";
  const description = `of ${shard.c}: ${level.replace("_", " ")}, ${sizeText}${leaderText}${notLiveText}, replicas`;
  const idStart = `${shard.id}`.slice(0, -SHORT_ID_DIGITS);
  const label = `Shard ${shard.id} ${description} ${shard.r.join(", ")}`;
  return html`
    <div role="gridcell" id=${`shard-${shard.id}`} class="cell" data-level=${level} data-led=${hasServingLeader} data-mark=${highlight} data-active=${isActive} aria-selected=${isSelected}
      aria-label=${showsText ? undefined : label} title=${`${label}\n${shard.s} to ${shard.e}`} style=${{ flexGrow: hashSpaceShare }} onClick=${() => { onActivate(shard.id); onOpen(shard); }}>
      ${showsText && html`<span class="hidden">${`Shard ${shard.id} ${description} `}</span>
        <b aria-hidden="true">
          ${idStart && html`<span class="start"><span>${idStart}</span></span>`}
          ${`${shard.id}`.slice(-SHORT_ID_DIGITS)}</b>
        <small>${shard.r.map((id, index) => html`${index ? " " : ""}<span key=${id}
          data-leads=${hasServingLeader && id === shard.l} data-live=${!shard.d?.includes(id)}>${id}</span>`)}</small>`}
    </div>`;
});

/** Sorts the collections' names. With an order, those with the largest shard come first. */
function sortNames(byCollection, order) {
  const names = [...byCollection.keys()].sort((a, b) => a.localeCompare(b, "en", { numeric: true }));
  if (!order) return names;
  const getSize = shard => store.shardSizes.get(shard.id)?.[order] ?? -1;
  const largest = new Map(names.map(name => [name, Math.max(-1, ...byCollection.get(name).map(getSize))]));
  return names.sort((a, b) => largest.get(b) - largest.get(a));
}

/** Returns the lines to draw. The new shards of a split or merge get lines of their own, below the old ones. */
function buildLines(order, search, shardsPerLine, shardFilter) {
  const { byCollection, formingByCollection } = model();
  const lines = [];
  const addLines = (name, allShards, noun) => {
    const found = name.toLowerCase().includes(search)
      ? allShards
      : allShards.filter(shard => matchesShardId(shard, search));
    const shards = shardFilter ? found.filter(shardFilter) : found;
    for (let startIndex = 0; startIndex < shards.length; startIndex += shardsPerLine) {
      const lineShards = shards.slice(startIndex, startIndex + shardsPerLine);
      lines.push({
        key: `${name}/${noun}/${startIndex}`, name, shards: lineShards,
        note: shards.length <= shardsPerLine
          ? formatCount(allShards.length, noun)
          : `from ${lineShards[0].s.slice(0, 8)}…`,
      });
    }
  };
  for (const name of sortNames(byCollection, order)) {
    addLines(name, byCollection.get(name), "shard");
    if (formingByCollection.has(name)) addLines(name, formingByCollection.get(name), "forming shard");
  }
  return lines;
}

/** Returns the shard's share of the hash space in millionths, at least 1. */
function getHashSpaceShare(shard) {
  return Math.max(1, Number(((BigInt(`0x${shard.e}`) - BigInt(`0x${shard.s}`)) * 1_000_000n) / HASH_SPACE_SIZE));
}

/** Returns the shard's [line index, cell index], or [-1, -1] if no line contains the shard. */
function findShardPosition(lines, id) {
  for (let line = 0; line < lines.length; line++) {
    const cell = lines[line].shards.findIndex(shard => shard.id === id);
    if (cell >= 0) return [line, cell];
  }
  return [-1, -1];
}
