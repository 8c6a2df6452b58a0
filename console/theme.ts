const THEME_ITEM = 'ringfold-theme';

export function restoreTheme(): void {
  document.documentElement.style.colorScheme = localStorage.getItem(THEME_ITEM) ?? '';
}

/** Switches between light and dark. Once back at the system's theme, the console follows the system again. */
export function toggleTheme(): void {
  const other = matchMedia('(prefers-color-scheme: dark)').matches ? 'light' : 'dark';
  if (localStorage.getItem(THEME_ITEM) === other) localStorage.removeItem(THEME_ITEM);
  else localStorage.setItem(THEME_ITEM, other);
  restoreTheme();
}
