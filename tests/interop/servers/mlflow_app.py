"""MLflow, which casts each value to the type in the model's signature."""
import os

import mlflow

import loans

signature = mlflow.models.infer_signature(loans.table()[loans.MIXED])
mlflow.sklearn.save_model(
    loans.fit(), "model", signature=signature, pip_requirements=[], serialization_format="cloudpickle",
)
os.execvp("mlflow", f"mlflow models serve -m model --env-manager local -p {loans.port()}".split())
