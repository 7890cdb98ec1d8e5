// Virtual scrolling for long lists: only the rows in or near the visible area are rendered.
import { html, useEffect, useLayoutEffect, useRef, useState, Virtualizer, elementScroll, observeElementOffset, observeElementRect } from "./vendor.js";
import { bindParameter } from "./route.js";

/**
 * Tracks which rows of a scrollable element are visible. Attach the returned `scroller` ref to that element, and give
 * each row its `data-index`. A row may be higher than `rowHeight`, as with a long name.
 */
export function useVirtualRows(rows, getKey, rowHeight, headerHeight = 0) {
  const scroller = useRef(null);
  const virtualizer = useRef(null);
  const [, redraw] = useState(0);
  const options = {
    count: rows.length,
    getItemKey: index => getKey(rows[index]),
    getScrollElement: () => scroller.current,
    estimateSize: () => rowHeight,
    overscan: 6,
    scrollMargin: headerHeight,
    scrollPaddingStart: headerHeight,
    initialRect: { width: 800, height: 600 },
    observeElementRect,
    observeElementOffset,
    scrollToFn: elementScroll,
    onChange: () => redraw(n => n + 1),
  };
  virtualizer.current ??= new Virtualizer(options);
  virtualizer.current.setOptions(options);
  useLayoutEffect(() => virtualizer.current._didMount(), []);
  useLayoutEffect(() => virtualizer.current._willUpdate());
  useLayoutEffect(() => measureRows(scroller.current, virtualizer.current));
  useEffect(() => {
    addEventListener("resize", options.onChange);
    return () => removeEventListener("resize", options.onChange);
  }, []);
  return { scroller, virtualizer: virtualizer.current };
}

function measureRows(scroller, virtualizer) {
  const elements = [...(scroller?.querySelectorAll("[data-index]") ?? [])];
  const heights = elements.map(element => [Number(element.dataset.index), element.offsetHeight]);
  heights.forEach(([index, height]) => virtualizer.resizeItem(index, height));
}

/** Returns whether the screen is narrow, as on a phone. */
export function useIsNarrowScreen() {
  const query = matchMedia("(max-width: 700px)");
  const [isNarrowScreen, setIsNarrowScreen] = useState(query.matches);
  useEffect(() => {
    const onChange = event => setIsNarrowScreen(event.matches);
    query.addEventListener("change", onChange);
    return () => query.removeEventListener("change", onChange);
  }, []);
  return isNarrowScreen;
}

const HEADER_HEIGHT_PX = 42;

/**
 * A table that the user can sort by clicking a column header and navigate with the arrow keys.
 * Each column is { key, title, width, alignRight, showOnNarrowScreen, sortValue(row), cell(row) }.
 */
export function Grid({ label, columns, rows, rowKey, onOpen, emptyText }) {
  const isNarrowScreen = useIsNarrowScreen();
  const visibleColumns = isNarrowScreen ? columns.filter(column => column.showOnNarrowScreen) : columns;
  // The parameter is a column's key, after a minus for descending order. That column may have gone.
  const [sortParameter, setSortParameter] = bindParameter("sort");
  const sortColumn = columns.find(column => column.key === sortParameter.replace(/^-/, "")) ?? columns[0];
  const sort = { key: sortColumn.key, isDescending: sortParameter.startsWith("-") };
  const sortBy = key => setSortParameter(sort.key === key && !sort.isDescending ? `-${key}` : key);
  const [activeKey, setActiveKey] = useState(null);
  const sorted = sortRows(rows, sortColumn, sort.isDescending);
  const rowHeight = isNarrowScreen ? 52 : 40;
  const { scroller, virtualizer } = useVirtualRows(sorted, rowKey, rowHeight, HEADER_HEIGHT_PX);
  const columnStyle = { gridTemplateColumns: visibleColumns.map(column => column.width).join(" ") };
  const rowStyle = { ...columnStyle, minHeight: `${rowHeight}px` };
  const activeIndex = sorted.findIndex(row => rowKey(row) === activeKey);
  const items = virtualizer.getVirtualItems();
  const isActiveRendered = items.some(item => item.index === activeIndex);
  const onKeyDown = event => {
    const rowsPerPage = Math.max(1, items.length - 12);
    const targetIndex = { ArrowDown: activeIndex + 1, ArrowUp: activeIndex - 1, PageDown: activeIndex + rowsPerPage, PageUp: activeIndex - rowsPerPage, Home: 0, End: sorted.length - 1 }[event.key];
    if (targetIndex !== undefined && sorted.length) {
      event.preventDefault();
      const clampedIndex = Math.min(sorted.length - 1, Math.max(0, targetIndex));
      setActiveKey(rowKey(sorted[clampedIndex]));
      virtualizer.scrollToIndex(clampedIndex);
    } else if (event.key === "Enter" && activeIndex >= 0 && event.target === event.currentTarget) {
      onOpen?.(sorted[activeIndex]);
    }
  };
  if (!rows.length) return html`<p class="empty">${emptyText}</p>`;
  return html`
    <div class="grid card"><div class="scroll" role="grid" aria-label=${label} aria-rowcount=${sorted.length + 1} aria-colcount=${visibleColumns.length}
      ref=${scroller} tabindex="0" onKeyDown=${onKeyDown} aria-activedescendant=${isActiveRendered ? `row-${activeKey}` : undefined}>
      <div role="rowgroup" class="head"><div role="row" aria-rowindex="1" class="cells" style=${columnStyle}>
        ${visibleColumns.map(column => html`
          <div key=${column.key} role="columnheader" class=${column.alignRight ? "end" : ""}
            aria-sort=${sort.key === column.key ? (sort.isDescending ? "descending" : "ascending") : "none"}>
            <button onClick=${() => sortBy(column.key)}>
              ${column.title}<span aria-hidden="true">${sort.key === column.key ? (sort.isDescending ? " ↓" : " ↑") : ""}</span></button>
          </div>`)}
      </div></div>
      <div role="rowgroup" class="all" style=${{ height: `${virtualizer.getTotalSize()}px` }}>
          ${items.map(item => {
            const row = sorted[item.index];
            if (!row) return null;
            const key = rowKey(row);
            const top = item.start - HEADER_HEIGHT_PX;
            return html`
              <div key=${key} id=${`row-${key}`} role="row" aria-rowindex=${item.index + 2} aria-selected=${key === activeKey}
                class=${`cells row ${onOpen ? "opens" : ""}`} onClick=${() => { setActiveKey(key); onOpen?.(row); }}
                data-index=${item.index} style=${{ ...rowStyle, transform: `translateY(${top}px)` }}>
                ${visibleColumns.map(column => html`<div key=${column.key} role="gridcell" class=${column.alignRight ? "end" : ""}>${column.cell(row)}</div>`)}
              </div>`;
          })}
      </div>
    </div></div>`;
}

function sortRows(rows, column, isDescending) {
  const getSortValue = column.sortValue;
  const sorted = [...rows].sort((a, b) => {
    const [x, y] = [getSortValue(a), getSortValue(b)];
    return typeof x === "string" ? x.localeCompare(y, "en", { numeric: true }) : x - y;
  });
  return isDescending ? sorted.reverse() : sorted;
}
