import { html } from "./vendor.js";
import { store } from "./store.js";
import { formatBytes, formatCount } from "./model.js";
import { Figure } from "./parts.js";

// A longer list is folded at first, so that the workers stay in sight.
const MAX_UNFOLDED_POOLS = 5;

/** What each pool holds, and what more fits. See PagePool in the server. */
export function Pools() {
  const { pools } = store;
  const hasNothingToSay = pools.length <= 1 && !pools[0]?.vectors;
  return !hasNothingToSay && html`
    <details class="pools" open=${pools.length <= MAX_UNFOLDED_POOLS}>
      <summary>${formatCount(pools.length, "pool")}</summary>
      <div tabindex="0" role="region" aria-label="Pools"><table>
        <thead><tr>
          <th>Pool</th><th>Workers</th><th>Collections</th><th>Vectors</th><th>Bytes</th><th>Disk free</th>
          <th>Room for a lost worker</th></tr></thead>
        <tbody>${pools.map(pool => html`<tr key=${pool.name}>
          <td><b>${pool.name}</b></td>
          <td>${pool.workers ?? 0}${pool.unregistered ? `, and ${pool.unregistered} not registered` : ""}</td>
          <td>${pool.collections ?? 0}</td>
          <td><${Figure} value=${pool.vectors} /></td>
          <td><${Figure} value=${pool.bytes} format=${formatBytes} /></td>
          <td><${Figure} value=${pool.free} format=${formatBytes} /></td>
          <td>${describeRoom(pool.hasRoom)}</td></tr>`)}
        </tbody>
      </table></div>
    </details>`;
}

function describeRoom(hasRoom) {
  if (hasRoom === undefined) return html`<span class="muted">unknown</span>`;
  return hasRoom ? "yes" : html`<b class="bad">no</b>`;
}
