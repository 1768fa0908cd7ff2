// The form of the model: its algorithm, its hyperparameters as typed, and the columns to ignore.

/** @typedef {{model: string, params: Record<string, string>, ignore: string[]}} Recipe */

/** @type {Recipe} */
let form;
let filledWith = "";

/** @type {(setup: import("../store/types.js").Setup) => string} */
const savedRecipe = ({ settings: { model = "", params = {}, ignore = [] } }) => JSON.stringify({ model, params, ignore });

/**
 * recipeOf returns the form, which may be edited. It begins anew whenever the node has another model.
 * @param {import("../store/types.js").Setup} setup
 */
export function recipeOf(setup) {
  if (savedRecipe(setup) !== filledWith) {
    filledWith = savedRecipe(setup);
    form = JSON.parse(filledWith);
  }
  return form;
}

/** @type {(setup: import("../store/types.js").Setup) => boolean} */
export const isEdited = (setup) => JSON.stringify(recipeOf(setup)) !== savedRecipe(setup);
