"""caucus.share in a process that gevent has patched."""

import subprocess
import sys

import pytest


@pytest.mark.usefixtures("share")
@pytest.mark.parametrize("first", ["", "import caucus"], ids=["patched first", "imported first"])
def test_out_of_fold_predictions_arrive_although_they_overfill_the_pipe(first: str) -> None:
    code = f"""
{first}
import gevent.monkey
gevent.monkey.patch_all()
import caucus
from sklearn.datasets import make_classification
from sklearn.linear_model import LogisticRegression
X, y = make_classification(10_000, random_state=0)
with caucus.share(LogisticRegression().fit(X, y), X, y) as node:
    print(node.evaluate())
"""
    done = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, timeout=80)
    assert "Traceback" not in done.stderr
    assert "10,000" in done.stdout, done.stdout + done.stderr
