"""node.evaluate takes a large table as one upload, and sparse rows get their zeros only a part at a time."""

import http.server
import threading
import tracemalloc
from collections.abc import Callable
from typing import Any

import numpy as np
import pandas
import pytest
import scipy.sparse
from sklearn.naive_bayes import GaussianNB, MultinomialNB

import caucus
from caucus._cells import cells_of

Y = np.arange(10_100) % 2
X = np.random.default_rng(0).normal(size=(10_100, 384)) + Y[:, None] / 10


def test_10_000_embeddings_have_one_leaderboard(share: Any) -> None:
    model = GaussianNB().fit(X[:100], Y[:100])
    reply = share(model, X[:100], Y[:100]).evaluate(X[100:], Y[100:])
    assert reply["rows"] == 10_000
    assert reply["members"][0]["correct"] == (model.predict(X[100:]) == Y[100:]).sum()


def test_an_oversized_table_is_refused_with_the_limit(share: Any) -> None:
    node = share(GaussianNB().fit(X[:100], Y[:100]), X[:100], Y[:100])
    with pytest.raises(ValueError, match="about 7.. MB as CSV, but the limit is 512 MB"):
        node.evaluate(np.broadcast_to(X[0], (101_000, 384)), np.tile(Y, 10))


def test_a_refusal_during_the_upload_gives_its_reason(share: Any) -> None:
    node = share(GaussianNB().fit(X[:100], Y[:100]), X[:100], Y[:100])
    with pytest.raises(RuntimeError, match="needs the password"):
        caucus.Node(node.url, "wrong").evaluate(X, Y)
    with pytest.raises(RuntimeError, match="larger than 1 MB"):
        caucus.Node(node.url).ask("/consensus", {"features": ["x" * 50_000_000]})


def test_a_proxy_is_named_if_it_refuses_the_size() -> None:
    class Proxy(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            self.send_error(413)

    with http.server.HTTPServer(("127.0.0.1", 0), Proxy) as server:
        threading.Thread(target=server.handle_request, daemon=True).start()
        node = caucus.Node(f"http://127.0.0.1:{server.server_port}")
        node._has_checked_version = True
        with pytest.raises(RuntimeError, match="a proxy in front of .* client_max_body_size"):
            node.ask("/evaluate", {"csv": "x"})


def peak_mb(job: Callable[[], Any]) -> float:
    tracemalloc.start()
    try:
        job()
        return tracemalloc.get_traced_memory()[1] / 2**20
    finally:
        tracemalloc.stop()


@pytest.mark.parametrize("job, rows", [("fit", 1000), ("predict", 10_000), ("evaluate", 2000)])
def test_sparse_rows_take_less_memory_than_dense_ones(share: Any, job: str, rows: int) -> None:
    y = Y[:rows]
    words = scipy.sparse.random(rows, 600, density=0.01, format="csr", random_state=0)
    node = share(MultinomialNB().fit(words, y), words[:100], y[:100])
    team = caucus.Classifier(node)
    jobs = {"fit": lambda: team.fit(words, y), "predict": lambda: team.predict(words)}
    assert peak_mb(jobs.get(job, lambda: node.evaluate(words, y))) < rows * 600 * 8 / 2**20


@pytest.mark.parametrize("kind", [scipy.sparse.coo_matrix, pandas.DataFrame.sparse.from_spmatrix])
def test_sparse_rows_give_the_models_predictions(share: Any, kind: Any) -> None:
    counts = (scipy.sparse.random(1500, 600, density=0.02, format="csr", random_state=0) * 9).astype(int)
    model = MultinomialNB().fit(counts, Y[:1500])
    node = share(model, counts[:100], Y[:100], test=(kind(counts), Y[:1500]))
    team = caucus.Classifier(node)
    assert np.allclose(team.predict_proba(kind(counts)), model.predict_proba(counts))
    assert node.ask("/card")["accuracy"] == pytest.approx(model.score(counts, Y[:1500]))
    assert node.evaluate(kind(counts), Y[:1500])["rows"] == 1400  # without the training rows


@pytest.mark.parametrize("dtype", [bool, "int8", "float32", float])
def test_sparse_cells_are_those_of_the_dense_table(dtype: Any) -> None:
    repeated = scipy.sparse.coo_matrix(([1, 2, 3], ([0, 0, 2], [1, 1, 0])), shape=(4, 3), dtype=dtype)
    assert repr(cells_of(repeated)) == repr(repeated.toarray().tolist())
