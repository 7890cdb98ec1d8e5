import { html, render, useEffect, useLayoutEffect, useState } from "./vendor.js";
import {
  store, connect, getAgeMs, getDataAgeMs, isOutdated, isUnavailable, showsOldData, subscribe,
} from "./store.js";
import { formatCount, formatDuration } from "./model.js";
import { getRoute, subscribeToRoute } from "./route.js";
import { Banner } from "./banner.js";
import { Overview } from "./overview.js";
import { ShardMap } from "./map.js";
import { Moves } from "./moves.js";
import { Workers } from "./workers.js";
import { Collections } from "./collections.js";
import { Nodes } from "./nodes.js";
import { Activity } from "./history.js";
import { Drawer } from "./drawer.js";
import { ThemeButton } from "./theme.js";

const VIEWS = {
  overview: ["Overview", Overview],
  shards: ["Shards", ShardMap],
  moves: ["Moves", Moves],
  workers: ["Workers", Workers],
  collections: ["Collections", Collections],
  nodes: ["Nodes", Nodes],
  activity: ["Activity", Activity],
};

function App() {
  const [, redraw] = useState(0);
  useLayoutEffect(() => subscribe(() => redraw(n => n + 1)), []);
  useLayoutEffect(() => subscribeToRoute(() => redraw(n => n + 1)), []);
  const { view: requestedView, id } = getRoute();
  const view = Object.hasOwn(VIEWS, requestedView) ? requestedView : "overview";
  const [title, View] = VIEWS[view];
  useEffect(() => { document.title = `${title} · Vectron placement driver`; }, [title]);
  return html`
    <a class="skip" href="#main" onClick=${event => { event.preventDefault(); document.getElementById("main").focus(); }}>Skip to the content</a>
    <${Header} />
    <nav class="tabs" aria-label="Views">
      ${Object.entries(VIEWS).map(([key, [name]]) => html`
        <a key=${key} href=${`#/${key}`} aria-current=${key === view ? "page" : undefined}>${name}</a>`)}
    </nav>
    <main id="main" tabindex="-1" data-outdated=${showsOldData()}>
      <h1 class="hidden">${title}</h1>
      <${Banner} role="alert" />
      ${store.loaded ? html`<${View} selectedId=${id} />` : html`<p class="loading">Waiting for the node's first answer…</p>`}
    </main>
    ${store.loaded && id && html`<${Drawer} key=${`${view}/${id}`} view=${view} id=${id} />`}`;
}

// Returns the state that gives the badge its colour, and its text.
function describeHealth() {
  if (isOutdated()) return ["unknown", "Unknown"];
  const { status, servesNoShard, problems, risks, findings = [] } = store.health ?? {};
  const counts = [problems && formatCount(problems, "problem"), risks && formatCount(risks, "risk")].filter(Boolean).join(", ");
  return servesNoShard ? ["critical", "Outage: no shard is served"] : {
    healthy: ["good", counts ? `Healthy, ${counts}` : "Healthy"],
    degraded: [findings.some(finding => finding.severity === "error") ? "critical" : "warning", `Degraded: ${counts}`],
    unavailable: ["critical", "Unavailable"],
  }[status] ?? ["unknown", "Connecting"];
}

function Header() {
  const [healthState, healthText] = describeHealth();
  return html`
    <header>
      <a class="brand" href="#/overview"><img src="icon.svg" alt="" width="28" height="28" /><span>Vectron <b>placement driver</b></span></a>
      <p class="health" role="status" aria-live="polite" data-state=${healthState}>
        <span class="dot" aria-hidden="true"></span>
        ${healthText}
      </p>
      <${ConnectionStatus} />
      <${ThemeButton} />
    </header>`;
}

// A busy node may send nothing for a while. The connection counts as lost only when the browser reports an error.
function ConnectionStatus() {
  const renderStatus = (state, text) => html`<p class="live" data-state=${state}>${text}</p>`;
  if (!store.loaded) return renderStatus("lost", "no answer yet");
  const revisionText = `revision ${store.revision.toLocaleString("en")}`;
  const dataAgeMs = getDataAgeMs();
  const oldRevisionText = dataAgeMs === null ? revisionText : `${revisionText} from ${formatDuration(dataAgeMs)} ago`;
  if (!store.connected) return renderStatus("lost", `connection lost: showing ${oldRevisionText}`);
  if (isOutdated()) {
    const age = formatDuration(getAgeMs());
    return renderStatus("quiet", `no update from node ${store.node.id} for ${age}: showing ${revisionText}`);
  }
  if (isUnavailable()) return renderStatus("lost", `node ${store.node.id} does not serve: showing ${oldRevisionText}`);
  return renderStatus("live", html`live from node ${store.node.id}<span class="wide">${`, ${store.node.role}, ${revisionText}`}</span>`);
}

const rootElement = document.getElementById("app");
rootElement.replaceChildren();
connect();
render(html`<${App} />`, rootElement);
