"""Writes tables with a number to predict, which is their last column:

    python3 tables.py FOLDER [winequality-red.csv]

It needs scikit-learn. The houses are made up.
"""

import csv
import sys

import numpy
from sklearn import datasets


def write(name, x, y):
    names = [f"x{i}" for i in range(x.shape[1])] + ["y"]
    numpy.savetxt(f"{sys.argv[1]}/{name}.csv", numpy.c_[x, y], "%.6g", ",", header=",".join(names), comments="")


def without(x, column):
    return numpy.delete(x, column, 1), x[:, column]


write("diabetes", *datasets.load_diabetes(return_X_y=True, scaled=False))
write("friedman1", *datasets.make_friedman1(1500, noise=1, random_state=1))
write("friedman2", *datasets.make_friedman2(1500, noise=30, random_state=1))
write("friedman3", *datasets.make_friedman3(1500, noise=0.1, random_state=1))
write("tumours", *without(datasets.load_breast_cancer().data[:, :10], 3))  # their area, from all but it
write("wine-proline", *without(datasets.load_wine().data, 12))
random = numpy.random.default_rng(5)
area, quality, year, district = random.uniform(40, 250, 800), random.integers(1, 6, 800), random.integers(1900, 2020, 800), random.integers(0, 3, 800)
price = 20000 + 900 * area * (1 + 0.12 * quality) + 700 * (year - 1900) + 15000 * district + random.normal(0, 12000, 800)
write("houses", numpy.c_[area, quality, year, district], price)
if len(sys.argv) > 2:
    with open(sys.argv[2]) as file:
        rows = numpy.array(list(csv.reader(file))[1:], float)
    write("wine-quality", rows[:, :-1], rows[:, -1])
