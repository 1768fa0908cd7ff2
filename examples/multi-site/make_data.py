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


patients(100, mean_age=62).to_csv("north.csv", index=False)
patients(900, mean_age=58).to_csv("south.csv", index=False)
patients(700, mean_age=68).to_csv("west.csv", index=False)
patients(1000, mean_age=62).to_csv("north-test.csv", index=False)
