"""Writes a made-up competition: train.csv, test.csv, and truth.csv, which only the organiser would have."""

import numpy as np
import pandas as pd

TRAIN_ROWS, ROWS = 1000, 2000
rng = np.random.default_rng(0)

area = rng.uniform(30, 200, ROWS).round()
year = rng.integers(1920, 2021, ROWS)
district = rng.choice(["centre", "harbour", "suburb"], ROWS)
station_km = rng.exponential(1.5, ROWS).round(1)
per_square_metre = np.select([district == "centre", district == "harbour"], [4.0, 3.2], default=2.4)
price = area * per_square_metre + 0.04 * (year - 1970) ** 2 + 120 * np.exp(-station_km) + rng.normal(0, 25, ROWS)

houses = pd.DataFrame({
    "id": np.arange(1, ROWS + 1),
    "area": area,
    "year": np.where(rng.random(ROWS) < 0.05, np.nan, year),
    "district": district,
    "station_km": station_km,
    "price": price.round(1),
})
train, test = houses.iloc[:TRAIN_ROWS], houses.iloc[TRAIN_ROWS:]
train.to_csv("train.csv", index=False)
test.drop(columns="price").to_csv("test.csv", index=False)
test[["id", "price"]].to_csv("truth.csv", index=False)
