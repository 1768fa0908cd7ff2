"""Reads models that give numbers and no labels, such as nets of Keras and PyTorch."""

import math


class Scores:
    """Makes probabilities of the numbers. What these mean can be seen on rows with known labels.

    One number speaks for the second of two labels. If the last layer of a net has no sigmoid or
    softmax, the numbers are not between 0 and 1, and above 0 means yes.
    """

    def __init__(self, answers: list[list[float]], is_second: list[bool]) -> None:
        numbers = [x for answer in answers for x in answer]
        self.raw = min(numbers) < 0 or max(numbers) > 1
        if self.raw and len(answers[0]) == 1 and is_second:
            # A linear regression on 0 and 1 leaves that range, too. There, above 0.5 means yes.
            above_0, above_half = (sum((x > limit) == yes for x, yes in zip(numbers, is_second)) for limit in (0, 0.5))
            self.raw = above_0 >= above_half

    def probabilities(self, answer: list[float]) -> list[float]:
        """Return the probability of each label."""
        if any(math.isnan(x) for x in answer):
            raise ValueError("the model predicts NaN")
        if len(answer) == 1:
            x = answer[0] if self.raw else min(max(answer[0], 0), 1)
            answer = [0, x] if self.raw else [1 - x, x]
        if self.raw:
            answer = [math.exp(x - max(answer)) for x in answer]
        return [x / (sum(answer) or 1) for x in answer]
