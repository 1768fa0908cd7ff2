// Light or dark. It runs before the page is painted, so that a dark page does not flash white.
const root = document.documentElement;
const dark = matchMedia("(prefers-color-scheme: dark)");
dark.onchange = () => { root.dataset.theme = localStorage.getItem("caucus-theme") ?? (dark.matches ? "dark" : "light"); };
dark.onchange();

function changeTheme() {
  root.dataset.theme = root.dataset.theme === "dark" ? "light" : "dark";
  localStorage.setItem("caucus-theme", root.dataset.theme);
}
addEventListener("DOMContentLoaded", () => { document.getElementById("theme").onclick = changeTheme; });
