// Which columns separate the team's answers best. The page finds out by asking, so it works with every kind of model.
import { call } from "./api.js";
import { canBeAxis, hasSteps } from "./axis.js";
import { groupBy, task } from "./dom.js";
import { columns, question, random, rowsThatFit } from "./form.js";

const mostRows = 1200;
const parts = 5; // into which a column is cut

/** telling returns the places of a few columns for the axes, the best one first. Numbers come before words. */
export async function telling(row) {
  const usable = [...columns.keys()].filter((i) => canBeAxis(columns[i]));
  let seed = 1; // the same team always gets the same map
  const next = () => (seed = (seed * 48271) % 2147483647) / 2147483647;
  const vary = (chances) => row.map((value, i) => (canBeAxis(columns[i]) && !columns[i].empty ? random(columns[i], chances[i]) : value));
  const chances = Array.from({ length: Math.min(mostRows, rowsThatFit(vary(row.map(next)))) }, () => row.map(next));
  const { results } = await call("/consensus", { instances: chances.map((each) => question(vary(each))), show: true, no_external: true, for: "anyone" });
  const answered = results.flatMap(({ prediction, shares }, k) => (prediction === null ? [] : { chances: chances[k], says: shares?.length ? shares : [prediction] }));

  // Random rows overrate what real rows do not need. A table that has all labels knows what each column tells.
  const effects = columns.map(({ tells }, i) => effect(answered, i) * (task.partly ? 1 : tells ?? 1));
  const isGoodNumber = (i) => !columns[i].text && effects[i] > Math.max(...effects) / 200;
  const worth = (i) => effects[i] / (hasSteps(columns[i]) ? 4 : 1); // a few steps make a coarse map
  const best = usable.toSorted((a, b) => isGoodNumber(b) - isGoodNumber(a) || worth(b) - worth(a)).slice(0, 3);
  return [...new Set([...best, usable.sort((a, b) => effects[b] - effects[a])[0]])]; // a word may say more than all numbers
}

/** effect says how much the mean answer differs between the parts of a column. */
function effect(rows, column) {
  if (rows.length === 0) return 0;
  const mean = (some) => some[0].says.map((_, k) => some.reduce((sum, row) => sum + row.says[k], 0) / some.length);
  const all = mean(rows);
  let sum = 0;
  for (const part of groupBy(rows, (row) => Math.floor(parts * row.chances[column])).values()) {
    sum += part.length * Math.hypot(...mean(part).map((x, k) => x - all[k])) ** 2;
  }
  return sum;
}
