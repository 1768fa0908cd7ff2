// Technical terms with tooltips that explain them.
import { el } from "./dom.js";

/** @type {Record<string, string>} by the term in lower case */
const explanations = {
  accuracy: "The share of rows that are classified correctly, measured on rows that were not used for training.",
  mae: "Mean absolute error: the average distance between prediction and true value. Lower is better.",
  rmse: "Root mean squared error. It punishes large errors more than MAE does. Lower is better.",
  "r\u00b2": "The share of the target\u2019s variance that is explained. 1 is perfect.",
  auc: "Area under the ROC curve. 1 is perfect, and 0.5 is chance.",
  "balanced accuracy": "The mean recall of the classes, so that a rare class counts as much as a common one.",
  "95% ci": "95% confidence interval: how much the score could differ on other rows.",
  baseline: "The score of always predicting the most common class, or one average value.",
  weight: "A member\u2019s share in the ensemble prediction.",
  calibrated: "Adjusted so that about 80 of 100 predictions with a probability of 80% are correct.",
  "shapley value": "How much this value moves the prediction away from the base value. It describes the models, and not a cause.",
  "base value": "The mean prediction for made-up rows that resemble the training data.",
  latency: "How long the member\u2019s last vote took.",
  "target column": "The column that the model learns to predict.",
  "90% prediction interval": "The true value is in this interval for 9 of 10 such rows.",
};

/**
 * term returns a text with its tooltip, or as it is if it has none.
 * @param {string} text
 * @param {string} [title] another explanation than the usual one
 * @returns {HTMLElement | string}
 */
export const term = (text, title = explanations[text.toLowerCase()]) => (title ? el("abbr", { title }, text) : text);
