"""Writes made-up patient tables for three hospitals. No row describes a real person."""

import numpy as np
import pandas as pd

rng = np.random.default_rng(0)


def patients(count: int, mean_age: float) -> pd.DataFrame:
    """Return patients whose risk of readmission follows the same rule at every hospital."""
    age = rng.normal(mean_age, 12, count).clip(18, 95).round()
    hba1c = rng.normal(6.5, 1.1, count).round(1)
    creatinine = rng.lognormal(0, 0.3, count).round(2)
    smoker = rng.random(count) < 0.3
    log_odds = 0.05 * (age - 65) + 2.5 * (hba1c > 7) + 3 * (creatinine > 1.3) + 1.5 * smoker - 2.5
    return pd.DataFrame({
        "postcode": rng.integers(1000, 1030, count),
        "age": age.astype(int),
        "hba1c": hba1c,
        "creatinine": creatinine,
        "smoker": np.where(smoker, "yes", "no"),
        "readmitted": np.where(rng.logistic(size=count) < log_odds, "yes", "no"),
    })


def with_deaths(table: pd.DataFrame) -> pd.DataFrame:
    """Replace the target by a rare one."""
    is_at_risk = (table.hba1c > 7) & (table.smoker == "yes")
    log_odds = 0.04 * (table.age - 65) + 1.6 * is_at_risk + 1.2 * (table.creatinine > 1.3) - 3
    died = np.where(rng.logistic(size=len(table)) < log_odds, "yes", "no")
    return table.drop(columns=["postcode", "readmitted"]).assign(died=died)


patients(100, mean_age=62).to_csv("north.csv", index=False)
patients(900, mean_age=58).to_csv("south.csv", index=False)
patients(700, mean_age=68).to_csv("west.csv", index=False)
patients(1000, mean_age=62).to_csv("north-test.csv", index=False)
for site, count in {"north": 400, "south": 900, "west": 700}.items():
    with_deaths(patients(count, mean_age=62)).to_csv(f"{site}-deaths.csv", index=False)
