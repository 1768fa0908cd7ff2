"""Runs the Python snippets of each page of the manual as one script, and type-checks that script."""

import pathlib
import re
import shutil
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).parents[2]
SAME_AS_MODEL = "assert list(caucus.Classifier().predict(X_test)) == list(model.predict(X_test))"
ON_LEADERBOARD = 'assert node.evaluate()["board"]["keeper"] == "teacher"'

# For each page, or section of one: the code before its snippets, and the check after them.
PAGES = {
    "README.md": ('LINK = inputs.serve("train.csv", "--label=Survived")', """
assert len(node.members) == 2 and (predictions == model.predict(X_test)).mean() > 0.8"""),
    "docs/guides/competition.md": ("", """
assert (pd.read_csv("submission.csv").Survived == inputs.y_new).mean() > 0.8
assert len(prices) == len(test) and 5 < prices.mean() < 90"""),
    "docs/guides/classroom.md": ("LINK = inputs.hand_out()", ON_LEADERBOARD),
    "docs/reference/http-api.md": ("""
inputs.run("train", "train.csv", "--label=Survived", "--save=titanic.caucus")
URL = inputs.serve("titanic.caucus").partition("/#")[0]""", """
assert [result["label"] for result in reply["results"]] == ["1", "0"]"""),
    "docs/guides/lending.md": ('LINK = inputs.serve("train.csv", "--label=Survived")',
                               'caucus._node.shared[-1].save("lent.caucus")'),
    "docs/guides/notebook.md": ("", """
assert len(node.members) == 2 and team.score(X_test, y_test) > 0.9 and node.evaluate()["gains"]"""),
    "docs/guides/model-servers.md": ("", """
assert abs(caucus.load("forest.onnx").predict_proba(X_test) - model.predict_proba(X_test)).max() < 1e-4"""),
    "docs/reference/scoring.md": ("node = caucus.share(model, X, y)", SAME_AS_MODEL),
    "docs/guides/images-and-text.md#a-pretrained-network-for-photos": ('inputs.draw_shapes("photos", 0)', """
new = inputs.draw_shapes("new", 1)
own = head.predict_proba([embed(Image.open(path)) for path in new])
assert abs(caucus.Classifier(node).predict_proba(new) - own).max() < 1e-4
assert caucus.Classifier(node).score(new, [path.parent.name for path in new]) > 0.9"""),
    "docs/guides/images-and-text.md#a-pretrained-encoder-for-text": ("""
inputs.write_reviews("reviews.csv")
LINK = inputs.serve("reviews.csv", "--label=sentiment")""", """
new = pd.DataFrame({"text": ["An excellent movie, I adored it.", "A horrible movie, I detested it."]})  # new words
own = node.ask("/predict", {"instances": new.to_dict("records")})["probabilities"]
assert abs(head.predict_proba(embed(new)) - own).max() < 1e-4
assert list(caucus.Classifier(node).predict(new)) == ["positive", "negative"]
votes = node.ask("/consensus", {"instances": reviews[["text"]][:2].to_dict("records"), "patient": True})["votes"]
assert [vote["outcome"] for vote in votes] == ["ok"] * 3, votes"""),
}
PRETRAINED = [page for page in PAGES if "pretrained" in page]
PRELUDE = """
import caucus
import manual_inputs as inputs
from manual_inputs import X, X_new, X_test, X_train, columns, model, test, train, y, y_new, y_train
"""
MYPY_CONFIG = """
[mypy]
follow_imports = silent
[mypy-sklearn.*,skl2onnx.*,timm.*,torchvision.*,sentence_transformers.*,transformers.*]
ignore_missing_imports = True
"""


def snippets(page: str) -> list[str]:
    """Return the Python code of a page, or of the section that its anchor names."""
    path, _, anchor = page.partition("#")
    text = (ROOT / path).read_text("utf-8")
    if anchor:
        heading = anchor.replace("-", " ") + "\n"
        (text,) = (section for section in text.split("\n## ") if section.lower().startswith(heading))
    return re.findall(r"```python\n(.*?)```", text, re.DOTALL)


def write_script(page: str, folder: pathlib.Path) -> pathlib.Path:
    setup, check = PAGES[page]
    code = "\n".join([PRELUDE, setup, *snippets(page), check])
    script = folder / (re.sub(r"\W", "_", page) + ".py")
    script.write_text(code.replace('"http://localhost:5001', 'URL + "'), "utf-8")
    shutil.copy(pathlib.Path(__file__).with_name("manual_inputs.py"), folder)
    return script


def test_no_snippet_is_left_out() -> None:
    pages = [page.relative_to(ROOT).as_posix() for page in [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")]]
    tested = [*PAGES, "docs/guides/engines.md", "docs/guides/prediction.md"]  # by make engines
    assert sorted(sum(map(snippets, pages), [])) == sorted(sum(map(snippets, tested), []))


@pytest.mark.usefixtures("share")  # for its directory and environment
@pytest.mark.parametrize("page", [
    pytest.param(page, marks=pytest.mark.pretrained if page in PRETRAINED else ()) for page in PAGES
])
def test_snippets_run(page: str, tmp_path: pathlib.Path) -> None:
    subprocess.run([sys.executable, write_script(page, tmp_path)], check=True, timeout=900)


def test_snippets_pass_mypy(tmp_path: pathlib.Path) -> None:
    (tmp_path / "mypy.ini").write_text(MYPY_CONFIG)
    (tmp_path / "wrong.py").write_text("import caucus\ncaucus.share(None).join_link + 1\n")  # proves that types apply
    scripts = [write_script(page, tmp_path) for page in PAGES]
    mypy = [sys.executable, "-m", "mypy", "wrong.py", *scripts]
    report = subprocess.run(mypy, cwd=tmp_path, stdout=subprocess.PIPE, text=True).stdout
    assert re.findall(r"^(.*): error", report, re.MULTILINE) == ["wrong.py:2"], report
