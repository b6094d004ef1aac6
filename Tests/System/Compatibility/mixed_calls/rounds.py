"""Plays every story on each of its transports, for some pairs of entry node and owner."""

from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field

from .nodes import Nodes
from .play import Play
from .stories import STORIES, Story


@dataclass
class Result:
    story: Story
    transport: str
    play: Play
    problems: list[str] = field(default_factory=list)

    @property
    def title(self) -> str:
        return f"{self.story.run.__name__} over {self.transport}"


def play_round(nodes: Nodes, pairs: list[tuple[str, str]]) -> list[Result]:
    shards = nodes.shards()
    results = [
        Result(story, transport, Play(nodes, transport, entry, owner))
        for story in STORIES
        for transport in story.transports
        for entry, owner in pairs
    ]
    # Stories mostly wait for the pacing of pushes. Side by side, their calls also share mesh frames.
    with ThreadPoolExecutor(len(results)) as threads:
        list(threads.map(_run, [result for result in results if not result.story.is_alone]))
    for result in results:
        if result.story.is_alone:
            _run(result)
    for result in results:
        if not result.problems:
            result.play.finish()
    if nodes.shards() != shards:
        raise AssertionError("Shards moved during the stories, so their owners are unknown. Is the machine too busy?")
    return results


def _run(result: Result) -> None:
    try:
        result.story.run(result.play)
    except (AssertionError, TimeoutError) as error:
        result.problems.append(str(error))
    except KeyError as error:
        result.problems.append(f"after step {len(result.play.transcript.steps)}, a response lacks the field {error}")
