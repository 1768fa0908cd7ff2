"""BentoML, with DataFrames as records and as columns."""
import os
from typing import Annotated

import bentoml
import pandas as pd
from bentoml.validators import DataframeSchema

import loans


@bentoml.service
class Loans:
    def __init__(self) -> None:
        self.model = loans.fit()

    @bentoml.api
    def predict(self, df: pd.DataFrame) -> list[str]:
        return list(self.model.predict(df))

    @bentoml.api
    def columns(self, df: Annotated[pd.DataFrame, DataframeSchema(orient="columns")]) -> list[str]:
        return list(self.model.predict(df))


if __name__ == "__main__":
    os.execvp("bentoml", f"bentoml serve bentoml_app:Loans --host 127.0.0.1 --port {loans.port()}".split())
