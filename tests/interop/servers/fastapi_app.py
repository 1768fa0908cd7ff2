"""FastAPI, with a strict schema whose fields are in another order than the table's columns."""
import fastapi
import pandas as pd
import pydantic
import uvicorn

import loans

model = loans.fit()
app = fastapi.FastAPI()


class Row(pydantic.BaseModel, strict=True):
    city: str | None
    age: int
    income: float | None
    owner: bool
    term: str
    district: str
    doors: str


@app.post("/predict")
def predict(row: Row) -> dict[str, str]:
    return {"prediction": model.predict(pd.DataFrame([row.model_dump()]))[0]}


uvicorn.run(app, port=loans.port())
