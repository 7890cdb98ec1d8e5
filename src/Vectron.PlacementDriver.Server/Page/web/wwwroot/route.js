// The address holds everything that the user has chosen, such as "#/shards/17?find=docs&health=reduced".

/** Reads the view, the id of the open item and the parameters from the address. Any text is a valid address. */
export function getRoute() {
  const [, view, id, query] = location.hash.match(/^#?\/?([^/?]*)\/?([^?]*)\??(.*)$/s);
  return { view, id: decodeIfPossible(id), parameters: new URLSearchParams(query) };
}

/** Calls the listener after the address changes. Returns a function that unsubscribes. */
export function subscribeToRoute(listener) {
  addEventListener("hashchange", listener);
  return () => removeEventListener("hashchange", listener);
}

/** Opens the panel of an item of the current view, or closes it if the id is empty. The parameters stay. */
export function selectItem(id) {
  location.hash = formatRoute({ ...getRoute(), id });
}

/** Returns a parameter of the address, or "" if it is missing, and a function that changes it. */
export function bindParameter(name) {
  return [getRoute().parameters.get(name) ?? "", value => setParameter(name, value)];
}

// This replaces the entry in the browser's history, so that Back does not undo a search letter by letter.
function setParameter(name, value) {
  const route = getRoute();
  if (value) route.parameters.set(name, value); else route.parameters.delete(name);
  location.replace(formatRoute(route));
}

function formatRoute({ view, id, parameters }) {
  const query = parameters.toString();
  return `#/${view}${id && `/${encodeURIComponent(id)}`}${query && `?${query}`}`;
}

// A link may have been cut off, or typed without encoding.
function decodeIfPossible(text) {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
