import { html, useLayoutEffect, useRef, uPlot } from "./vendor.js";
import { formatZone } from "./activity.js";
import { formatCompact } from "./model.js";

const HEIGHT_PX = 150;
const SECONDS_SHOWN = 180;
// The distances between two labels of a value axis: 0.1, 0.2, 0.5, 1, 2, 5 and so on. One decimal can show them all.
const VALUE_STEPS = Array.from({ length: 14 }, (_, power) => [1, 2, 5].map(digit => (digit * 10 ** power) / 10)).flat();

function formatTimeOfDay(unixSeconds) {
  return new Date(unixSeconds * 1000).toLocaleTimeString("en-GB");
}

// A canvas cannot use CSS variables, so resolve them through a temporary element.
function resolveColor(variableName) {
  const probe = document.createElement("i");
  probe.style.color = `var(${variableName})`;
  document.body.append(probe);
  const { color: value } = getComputedStyle(probe);
  probe.remove();
  return value;
}

/** A line chart of one value over the last three minutes. It is redrawn for each new sample. */
export function LiveChart({ title, unit, samples, getValue }) {
  const container = useRef(null);
  const chart = useRef(null);
  const latestValue = samples.length ? getValue(samples.at(-1)) : 0;
  const latestValueText = new Intl.NumberFormat("en", { maximumFractionDigits: 1 }).format(latestValue);
  // This must be a layout effect. Preact cleans up after useEffect only after the next paint, and by then the
  // ResizeObserver would have fired for the removed element.
  useLayoutEffect(() => {
    const axis = { stroke: () => resolveColor("--muted"), grid: { stroke: () => resolveColor("--line"), width: 1 }, ticks: { show: false }, font: "11px system-ui" };
    chart.current = new uPlot({
      width: container.current.clientWidth || 300, height: HEIGHT_PX,
      legend: { show: false }, cursor: { show: false },
      scales: { x: { range: (_, __, latestTime) => [latestTime - SECONDS_SHOWN, latestTime] }, y: { range: (_, __, maxValue) => [0, Math.max(1, maxValue * 1.15)] } },
      axes: [
        { ...axis, space: 90, values: (_, ticks) => ticks.map(formatTimeOfDay) },
        { ...axis, size: 54, incrs: VALUE_STEPS, values: (_, ticks) => ticks.map(tick => formatCompact(tick)) },
      ],
      series: [{}, { stroke: () => resolveColor("--accent"), fill: () => resolveColor("--accent-soft"), width: 1.5, points: { show: false } }],
    }, [[], []], container.current);
    const resizeObserver = new ResizeObserver(() => chart.current.setSize({ width: container.current.clientWidth, height: HEIGHT_PX }));
    resizeObserver.observe(container.current);
    return () => { resizeObserver.disconnect(); chart.current.destroy(); };
  }, []);
  useLayoutEffect(() => { chart.current.setData([samples.map(sample => sample.at), samples.map(getValue)]); });
  return html`
    <figure class="card chart">
      <figcaption>${title}<b>${latestValueText} <small>${unit}</small></b></figcaption>
      <div ref=${container} role="img" aria-label=${`${title}: now ${latestValueText} ${unit}`}></div>
      <small class="zone">Times in ${formatZone(new Date())}</small>
    </figure>`;
}
