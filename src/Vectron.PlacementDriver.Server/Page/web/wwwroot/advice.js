import { html, useEffect, useRef, useState } from "./vendor.js";

// The driver's messages put each command between single quotes.
const QUOTED_COMMAND = /'(vectron-(?:pd|placementdriver) [^']+)'/;
const RESULT_SHOWN_MS = 2000;

/** One of the driver's messages. Each command in it is shown as code, with a button that copies it. */
export function Advice({ text = "" }) {
  // Splitting at a pattern with one group puts the commands at the odd positions.
  return text.split(QUOTED_COMMAND).map((part, index) => (index % 2 ? html`<${Command} text=${part} />` : part));
}

function Command({ text }) {
  const code = useRef(null);
  const [result, setResult] = useState("");
  useEffect(() => {
    const timer = setTimeout(() => setResult(""), RESULT_SHOWN_MS);
    return () => clearTimeout(timer);
  }, [result]);
  const onClick = () => setResult(copyContent(code.current) ? "Copied" : "Selected");
  return html`
    <span class="command">
      <code ref=${code}>${text}</code>
      <button aria-live="polite" onClick=${onClick}>
        ${result || "Copy"}<span class="hidden">${` ${text}`}</span>
      </button>
    </span>`;
}

/** Copies an element's text. If the browser refuses, this returns false and leaves the text selected. */
function copyContent(element) {
  // Browsers offer navigator.clipboard only over HTTPS and on localhost, and a node often serves plain HTTP.
  getSelection().selectAllChildren(element);
  const isCopied = document.execCommand("copy");
  if (isCopied) getSelection().removeAllRanges();
  return isCopied;
}
