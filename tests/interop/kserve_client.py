"""kserve_client.py IRIS_URL PLANS_URL: check two nodes with KServe's REST client. test_clients.py starts them."""
import asyncio
import sys
from typing import Any

import httpx
import numpy as np
from kserve import InferenceRESTClient, InferInput, InferRequest, RESTConfig

client = InferenceRESTClient(RESTConfig(protocol="v2"))


async def infer(url: str, array: Any, name: str = "input-0", model: str = "consensus", binary: bool = False) -> Any:
    tensor = InferInput(name, list(array.shape), "BYTES" if array.dtype == object else "FP64")
    tensor.set_data_from_numpy(array, binary_data=binary)
    response = await client.infer(url, InferRequest(model, [tensor]), model_name=model)
    return [output.as_numpy() for output in response.outputs]


async def expect_error(text: str, call: Any) -> None:
    try:
        await call
    except httpx.HTTPStatusError as error:
        assert text in str(error), error
    else:
        raise AssertionError(f"no error with {text!r}")


async def main(iris: str, plans: str) -> None:
    assert await client.is_server_live(iris)
    assert await client.is_server_ready(iris)
    assert await client.is_model_ready(iris, "consensus")

    flowers = np.array([[5.1, 3.5, 1.4, 0.2], [7.7, np.nan, 6.7, 2.2]])
    labels, probabilities = await infer(iris, flowers)
    np.testing.assert_array_equal(labels, [["setosa"], ["virginica"]])
    np.testing.assert_array_equal(probabilities.argmax(axis=1), [0, 2])

    await expect_error("send the shape [rows, 4]", infer(iris, np.ones((4, 3))))
    await expect_error("unknown model", infer(iris, flowers, model="other"))
    await expect_error("binary_data=False", infer(iris, flowers, binary=True))
    await expect_error("larger than 1 MB", infer(iris, np.ones((70_000, 4))))

    cells = np.array([["01"], ["1"], ["NA"], [" 1"], ["unknown"]], dtype=object)
    for model in ["consensus", "plans"]:
        [numbers] = await infer(plans, cells, "plan", model)
        np.testing.assert_array_equal(numbers, [[2], [1], [2], [2], [np.nan]])
    await client.close()


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:]))
