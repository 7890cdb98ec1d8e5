import { html, useState } from "./vendor.js";

const STORAGE_KEY = "vectron-theme";
const NEXT_THEME = { auto: "light", light: "dark", dark: "auto" };
const SYMBOL_BY_THEME = { auto: "◐", light: "☀", dark: "☾" };

function applyTheme(theme) {
  document.documentElement.dataset.theme = theme;
}

applyTheme(localStorage.getItem(STORAGE_KEY) ?? "auto");

/** A button that cycles through the light, dark and system ("auto") themes. */
export function ThemeButton() {
  const [theme, setTheme] = useState(document.documentElement.dataset.theme);
  const cycleTheme = () => {
    const next = NEXT_THEME[theme];
    applyTheme(next);
    localStorage.setItem(STORAGE_KEY, next);
    setTheme(next);
  };
  return html`<button class="theme" onClick=${cycleTheme} aria-label=${`Colours: ${theme}. Change to ${NEXT_THEME[theme]}`} title=${`Colours: ${theme}`}>
    <span aria-hidden="true">${SYMBOL_BY_THEME[theme]}</span></button>`;
}
