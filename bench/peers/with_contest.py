"""The competition team with Caucus, as in docs/guides/competition.md: two members send a file, one submits."""
import contextlib
import io
import os
import tempfile
from typing import Any

import caucus

import notebooks
import processes
import results
from splits import TARGET, Split


def share(name: str, split: Split, folder: str, **settings: Any) -> Any:
    """Fit one member's model, and start its node. With lend, share waits for the out-of-fold predictions."""
    os.environ.update(HOME=f"{folder}/{name}", CAUCUS_STATE_DIR=f"{folder}/{name}")
    x, y = split.train.drop(columns=TARGET), split.train[TARGET]
    model = notebooks.models(split)[name].fit(x, y)
    with contextlib.redirect_stdout(io.StringIO()):
        return caucus.share(model, x, y, name=name, lend=split.test.drop(columns=TARGET), nearby=False,
                            listen="127.0.0.1:0", as_="number" if split.regression else "labels", **settings)


def measure(split: Split) -> results.Result:
    with tempfile.TemporaryDirectory() as folder:
        files = {name: f"{folder}/{name}.caucus" for name in ("bo", "cy")}
        for name, file in files.items():
            with share(name, split, folder) as node, contextlib.redirect_stdout(io.StringIO()):
                node.save(file)
        with share("ana", split, folder, with_=list(files.values())) as node:
            processes.wait_for(lambda: node.worth["state"] != "measuring", f"the weights for {split.table}")
            team = (caucus.Regressor if split.regression else caucus.Classifier)(node, for_="anyone")
            predictions = notebooks.predict(team, split)
            if not split.regression:
                predictions = predictions[:, [list(team.classes_).index(name) for name in split.classes]]
    return {"predictions": {"contest": predictions}}


if __name__ == "__main__":
    results.measure("contest", measure, results.arguments())
