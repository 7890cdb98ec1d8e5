// Small components that several views share.
import { html } from "./vendor.js";
import { LEVEL_DESCRIPTIONS, WORKER_LEVELS, formatCompact, formatWorkerStatus } from "./model.js";

const SYMBOL_BY_LEVEL = { full: "●", reduced: "◐", no_majority: "▲", none: "✕", retiring: "◌", forming: "◌" };

/**
 * A name or an address. It wraps and is never shortened, because similar names may differ anywhere. It is one piece of
 * text, so that the browser can find and copy it.
 */
export function Name({ text, isSmall = false }) {
  return html`<span class="whole" data-small=${isSmall} dir="auto">${text}</span>`;
}

/** A search field. */
export function SearchField({ value, onInput, placeholder }) {
  return html`<label>Find <input type="search" value=${value} placeholder=${placeholder}
    onInput=${event => onInput(event.target.value)} /></label>`;
}

/** Says how far each of the splits and merges has come. */
export function Splits({ splits }) {
  return splits.length > 0 && html`<ul class="findings splits" aria-label="Splits and merges">
    ${splits.map(({ text }, index) => html`<li key=${index}>${text}</li>`)}</ul>`;
}

/** A shard's status as a badge. */
export function ShardStatusBadge({ level }) {
  return html`<span class="badge" data-level=${level} title=${LEVEL_DESCRIPTIONS[level]}><span aria-hidden="true">${SYMBOL_BY_LEVEL[level]}</span> ${level.replace("_", " ")}</span>`;
}

/** A worker's status as a badge. */
export function WorkerStatusBadge({ worker }) {
  const level = WORKER_LEVELS[worker.suspect || (worker.incomplete && worker.health === "up") ? "impaired" : worker.health];
  return html`<span class="badge" data-level=${level}><span aria-hidden="true">${SYMBOL_BY_LEVEL[level]}</span> ${formatWorkerStatus(worker)}</span>`;
}

/** A figure from the workers. It is missing if they do not measure it, or send no heartbeats. */
export function Figure({ value, format = formatCompact }) {
  return value === undefined ? html`<span class="muted unreported">not reported</span>` : format(value);
}

/** A percentage as a small bar. */
export function Meter({ value, label }) {
  if (value === undefined) return html`<${Figure} />`;
  return html`<span class="meter" title=${`${label} ${value.toFixed(0)}%`}>
    <span class="bar" aria-hidden="true"><span style=${{ width: `${Math.min(100, value)}%` }} data-high=${value > 85}></span></span>
    <span>${value.toFixed(0)}%</span></span>`;
}

/** A stacked bar of the shards by status. */
export function LevelBar({ counts }) {
  const total = Object.values(counts).reduce((sum, n) => sum + n, 0);
  const segments = Object.entries(counts).filter(([, n]) => n);
  return html`
    <div class="levels">
      <div class="stack" role="img" aria-label=${total ? segments.map(([level, n]) => `${n} ${level.replace("_", " ")}`).join(", ") : "no shards"}>
        ${segments.map(([level, n]) => html`<span key=${level} data-level=${level} style=${{ flexGrow: n }}></span>`)}
      </div>
      <ul class="legend">${Object.keys(counts).map(level => html`
        <li key=${level} data-none=${!counts[level]}><span class="swatch" data-level=${level} aria-hidden="true"></span>${level.replace("_", " ")} <b>${counts[level].toLocaleString("en")}</b></li>`)}</ul>
    </div>`;
}
