"""LitServe, with a record under "input"."""
from typing import Any

import litserve
import pandas as pd

import loans


class Loans(litserve.LitAPI):
    def setup(self, device: str) -> None:
        self.model = loans.fit()

    def decode_request(self, request: litserve.Request) -> pd.DataFrame:
        return pd.DataFrame([request["input"]])

    def predict(self, row: pd.DataFrame) -> dict[str, Any]:
        return {"output": self.model.predict(row)[0]}


if __name__ == "__main__":
    litserve.LitServer(Loans(), accelerator="cpu").run(host="127.0.0.1", port=loans.port(), generate_client_file=False)
