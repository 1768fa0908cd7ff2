"""The tables and the baseline of TestLargeFile: what three members with `auto` do, in pandas and scikit-learn.

    python3 large.py make FOLDER [TABLE]   writes 0.csv, 1.csv and 2.csv to learn from, and new.csv to answer
    python3 large.py answer FOLDER         learns, and prints the seconds for new.csv: by default, and with n_jobs=-1

TABLE is a real table of at least 16,000 rows, with the labels in its last column. Without it, one is made up.
"""
import sys
import time
from pathlib import Path

import numpy as np
import pandas as pd
from sklearn.compose import make_column_transformer
from sklearn.ensemble import HistGradientBoostingClassifier, RandomForestClassifier, VotingClassifier
from sklearn.linear_model import LogisticRegression
from sklearn.pipeline import make_pipeline
from sklearn.preprocessing import OneHotEncoder, OrdinalEncoder, StandardScaler

MEMBERS, LEARNT, NEW = 3, 5_000, 300_000
random = np.random.default_rng(1)


def made_up(rows: int) -> pd.DataFrame:
    """Return a census: six numbers, eight columns of words, and an income that they tell in about 85 % of the rows."""
    age = (17 + random.gamma(2.6, 8.3, rows)).clip(17, 90).astype(int)
    school = random.normal(10, 2.6, rows).clip(1, 16).astype(int)
    hours = np.where(random.random(rows) < 0.47, 40, random.normal(41, 16, rows).clip(1, 99)).astype(int)
    gain, loss = (np.where(random.random(rows) < p, random.integers(1, 120, rows) * 97, 0) for p in (0.08, 0.05))
    table = pd.DataFrame({"age": age, "weight": random.lognormal(12, 0.6, rows).astype(int), "school": school,
                          "gain": gain, "loss": loss, "hours": hours})
    score = -((age - 50) / 20) ** 2 + 0.3 * (school - 10) + (hours - 40) / 30
    score += 4 * (gain > 7000) + 3 * (loss // 2000 == 2) + 2 * ((age > 35) & (hours > 42))
    for name, size in dict(employer=8, degree=16, family=7, job=14, role=6, origin=5, sex=2, country=41).items():
        shares = 1 / np.arange(1, size + 1) ** (3 if name == "country" else 1)
        place = random.choice(size, rows, p=shares / shares.sum())
        table[name] = np.array([f"{name}-{chr(97 + k % 26) * (1 + k // 26)}" for k in range(size)])[place]
        score += random.normal(0, 0.4, size)[place] + (name == "family") * (place == 0) * (1 + 2 * (school > 11))
    score += random.logistic(size=rows)
    table["income"] = np.where(score > np.quantile(score, 0.76), "high", "low")
    return table


def make(folder: Path, table: pd.DataFrame) -> None:
    """Deal out the rows. A new row has the words of one of the others, and each number from another one."""
    for i in range(MEMBERS):
        table[i * LEARNT:(i + 1) * LEARNT].to_csv(folder / f"{i}.csv", index=False)
    others = table.iloc[MEMBERS * LEARNT:, :-1]
    new = others.sample(NEW, replace=True, random_state=1)
    for name in new.select_dtypes("number"):
        new[name] = random.choice(others[name], NEW)
    new.to_csv(folder / "new.csv", index=False)


def member(table: pd.DataFrame, jobs: int) -> VotingClassifier:
    """Return the three kinds of model in `auto`, as large as they are there. jobs is n_jobs of the forest."""
    x, y = table.iloc[:, :-1], table.iloc[:, -1]
    words = list(x.select_dtypes("object"))
    ordinal = OrdinalEncoder(handle_unknown="use_encoded_value", unknown_value=-1)
    codes = make_column_transformer((ordinal, words), remainder="passthrough")
    dummies = make_column_transformer((OneHotEncoder(handle_unknown="ignore"), words), remainder=StandardScaler())
    parts = [
        ("linear", make_pipeline(dummies, LogisticRegression(max_iter=1000))),
        ("forest", make_pipeline(codes, RandomForestClassifier(min_samples_leaf=2, n_jobs=jobs))),
        ("boost", make_pipeline(codes, HistGradientBoostingClassifier(early_stopping=False))),
    ]
    return VotingClassifier(parts, voting="soft", weights=[60, 25, 15]).fit(x, y)


def answer(folder: Path, jobs: int) -> float:
    """Write the file that `caucus consensus` writes, and return the seconds, without those for learning."""
    members = [member(pd.read_csv(folder / f"{i}.csv", keep_default_na=False), jobs) for i in range(MEMBERS)]
    labels = members[0].classes_
    start = time.perf_counter()
    new = pd.read_csv(folder / "new.csv", keep_default_na=False)
    votes = np.array([m.predict_proba(new) for m in members])
    joint = votes.mean(axis=0).argmax(axis=1)
    new["prediction"], new["agreement"] = labels[joint], (votes.argmax(axis=2) == joint).mean(axis=0).round(3)
    for i, vote in enumerate(votes):
        new[f"member-{i}"] = labels[vote.argmax(axis=1)]
    new.to_csv(folder / "sklearn.csv", index=False)
    return time.perf_counter() - start


if __name__ == "__main__":
    step, place, *real = sys.argv[1:]
    if step == "make":
        make(Path(place), pd.read_csv(real[0], keep_default_na=False) if any(real) else made_up(50_000))
    else:
        print(answer(Path(place), jobs=1), answer(Path(place), jobs=-1))
