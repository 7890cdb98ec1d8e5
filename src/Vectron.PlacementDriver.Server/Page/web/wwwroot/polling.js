import { useEffect, useState } from "./vendor.js";

// An answer can take seconds in a large cluster. The pause then grows, so that a page does not keep the node busy.
const PAUSE_FACTOR = 5;
const MAX_PAUSE_MS = 10_000;

/**
 * Asks the node again and again, with a pause after each answer, while the tab is visible. Returns the last answer:
 * its JSON, or { error } with a text. It is null until the first answer has come. A null URL asks nothing.
 */
export function usePolledAnswer(url, pauseMs) {
  const [answer, setAnswer] = useState(null);
  useEffect(() => {
    if (!url) return;
    const abortController = new AbortController();
    let timer;
    const poll = async () => {
      const startedAt = performance.now();
      // A hidden tab drops its answer, which would pass for a current one when the tab returns.
      const result = document.hidden ? null : await ask(url, abortController.signal);
      if (abortController.signal.aborted) return;
      setAnswer(result);
      const answerMs = performance.now() - startedAt;
      timer = setTimeout(poll, Math.min(MAX_PAUSE_MS, Math.max(pauseMs, answerMs * PAUSE_FACTOR)));
    };
    poll();
    return () => { abortController.abort(); clearTimeout(timer); };
  }, [url]);
  return url ? answer : null;
}

async function ask(url, signal) {
  try {
    const response = await fetch(url, { signal });
    return response.ok ? await response.json() : { error: await response.text() };
  } catch {
    return { error: "The node does not answer." };
  }
}
