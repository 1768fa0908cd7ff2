"""Gradio, with a generator, an input that is not named after its column, and the confidence as first output."""
from collections.abc import Iterator

import gradio as gr
import pandas as pd

import loans

model = loans.fit()


def predict(*values: object) -> Iterator[tuple[float, str]]:
    yield 0, "working"
    row = pd.DataFrame([values], columns=loans.MIXED)
    yield model.predict_proba(row).max(), model.predict(row)[0]


inputs = [
    gr.Number(label="Age"),
    gr.Number(label="Yearly pay"),
    gr.Checkbox(label="Owner"),
    gr.Radio(loans.CATEGORIES["term"], label="Term"),
    gr.Textbox(label="District"),
    gr.Dropdown(loans.CATEGORIES["doors"], label="Doors"),
    gr.Dropdown(loans.CATEGORIES["city"], label="City"),
]
gr.Interface(predict, inputs, [gr.Number(), gr.Textbox()]).launch(server_port=loans.port())
