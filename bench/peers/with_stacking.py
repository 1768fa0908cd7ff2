"""scikit-learn's stacking of the competition team's models, and their plain mean."""
import numpy as np
from sklearn.ensemble import StackingClassifier, StackingRegressor
from sklearn.linear_model import LinearRegression, LogisticRegression, RidgeCV
from sklearn.model_selection import GridSearchCV
from sklearn.pipeline import Pipeline

import notebooks
import results
from splits import TARGET, Split


def measure(split: Split) -> results.Result:
    """Stack on five folds. Cross-validation chooses the final estimator; the candidates include the default."""
    if split.regression:
        stacking, scoring = StackingRegressor, "neg_mean_squared_error"
        finals = [RidgeCV(), LinearRegression(positive=True), LinearRegression(positive=True, fit_intercept=False)]
    else:
        stacking, scoring = StackingClassifier, "neg_log_loss"
        finals = [LogisticRegression(C=c, max_iter=1000) for c in (0.1, 1, 10)]
    final = GridSearchCV(Pipeline([("model", finals[0])]), {"model": finals}, scoring=scoring)
    stack = stacking(list(notebooks.models(split).items()), final, cv=5)
    stack.fit(split.train.drop(columns=TARGET), split.train[TARGET])
    mean = np.mean([notebooks.predict(model, split) for model in stack.estimators_], axis=0)
    return {"predictions": {"stacking": notebooks.predict(stack, split), "mean": mean}}


if __name__ == "__main__":
    results.measure("stacking", measure, results.arguments())
