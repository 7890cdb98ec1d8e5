import { html, useEffect, useRef, useState } from "./vendor.js";

const RESULT_SHOWN_MS = 2000;

/**
 * A finding's text. Each of the finding's commands is shown as code, with a button that copies it. Whatever else looks
 * like a command stays text, because a user may have chosen it as a name.
 */
export function Advice({ text, commands: [command, ...others] = [] }) {
  if (!command) return text;
  return text.split(`'${command}'`).map((part, index) => html`
    ${index > 0 && html`<${Command} text=${command} />`}<${Advice} text=${part} commands=${others} />`);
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
