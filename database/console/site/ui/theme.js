// Light or dark: as the system says, until the user chooses.
import { useEffect, useState } from 'preact/hooks';

const STORED = 'stator.theme';
const system = matchMedia('(prefers-color-scheme: dark)');
const changes = new EventTarget();

const current = () => localStorage.getItem(STORED) ?? (system.matches ? 'dark' : 'light');

function apply() {
  document.documentElement.style.colorScheme = current();
  changes.dispatchEvent(new Event('change'));
}

system.addEventListener('change', apply);
apply();

export function toggleTheme() {
  localStorage.setItem(STORED, current() === 'dark' ? 'light' : 'dark');
  apply();
}

export function useTheme() {
  const [theme, setTheme] = useState(current);
  useEffect(() => {
    const follow = () => setTheme(current());
    changes.addEventListener('change', follow);
    return () => changes.removeEventListener('change', follow);
  }, []);
  return theme;
}

/**
 * Returns a colour of the style sheet as `rgb(…)`, for a canvas.
 * @param {string} name
 */
export function colour(name) {
  const probe = document.body.appendChild(document.createElement('i'));
  probe.style.color = `var(--${name})`;
  const resolved = getComputedStyle(probe).color;
  probe.remove();
  return resolved;
}
