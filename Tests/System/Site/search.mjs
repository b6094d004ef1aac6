// Asks the site that Deploy/site.sh has built the questions of questions.txt, with the site's own scripts.
import { readFileSync } from "node:fs";
import { createContext, runInContext } from "node:vm";

const FOUND_MIN = 23;
const browser = createContext({
  window: {},
  document: { getElementById: () => null },
  _ready: () => {},
  SPHINX_HIGHLIGHT_ENABLED: false,
});
runInContext("window = globalThis", browser);
for (const script of ["_static/searchtools.js", "_static/language_data.js", "searchindex.js"]) {
  runInContext(readFileSync(`.build/site/${script}`, "utf8"), browser);
}
const search = runInContext("(query) => Search._performSearch(...Search._parseQuery(query)).reverse()", browser);

const lines = readFileSync(new URL("questions.txt", import.meta.url), "utf8").match(/^[^#\n].*/gm);
const found = lines.filter((line) => {
  const [question, answers] = line.split(" | ");
  const pages = search(question).map(([page]) => page.replace("Docs/", ""));
  const isFound = pages.slice(0, 3).some((page) => answers.split(" ").includes(page));
  if (!isFound) console.log(`missed: ${question}: ${pages.slice(0, 3).join(", ")}`);
  return isFound;
});
console.log(`search: ${found.length} of ${lines.length} questions have their page among the first three results`);
process.exitCode = found.length >= FOUND_MIN ? 0 : 1;
