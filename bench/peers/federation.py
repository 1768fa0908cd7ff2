"""Runs Flower's strategies in one process: each owner is a node, and a message is a function call."""
import logging
import random
from collections.abc import Callable, Iterable

from flwr.app import ArrayRecord, Message, MetricRecord, RecordDict
from flwr.serverapp.strategy import FedAvg
from flwr.supercore.task_identity import TaskIdentity

from splits import Array

# A client takes an owner's index and the global model, and returns what that owner sends to the server.
Client = Callable[[int, list[Array]], list[Array]]

logging.getLogger("flwr").setLevel(logging.ERROR)
TaskIdentity.run_id = TaskIdentity.node_id = TaskIdentity.task_id = 1  # Flower's own runtime would set these


class LocalGrid:
    """The part of Flower's Grid that strategies use."""

    def __init__(self, client: Client, sizes: list[int]) -> None:
        self.client = client
        self.sizes = sizes

    def get_node_ids(self) -> list[int]:
        return list(range(len(self.sizes)))

    def send_and_receive(self, messages: Iterable[Message], timeout: float | None = None) -> list[Message]:
        replies = []
        for message in messages:
            owner = message.metadata.dst_node_id
            update = self.client(owner, message.content["arrays"].to_numpy_ndarrays())
            metrics = MetricRecord({"num-examples": self.sizes[owner]})
            replies.append(Message(RecordDict({"arrays": ArrayRecord(update), "metrics": metrics}), reply_to=message))
        return replies


def run(strategy: type[FedAvg], client: Client, sizes: list[int], start: list[Array], rounds: int) -> list[list[Array]]:
    """Train with all owners, who have sizes[owner] rows. Return the global model after each round."""
    models = []

    def keep(server_round: int, arrays: ArrayRecord) -> None:
        if server_round > 0:
            models.append(arrays.to_numpy_ndarrays())

    random.seed(0)  # Flower shuffles the nodes
    strategy(fraction_evaluate=0.0).start(LocalGrid(client, sizes), ArrayRecord(start), rounds, evaluate_fn=keep)
    return models
