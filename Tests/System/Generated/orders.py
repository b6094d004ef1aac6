"""Generates a client for each language in the arguments, and checks what the phones show after each step of its order.

Tests/Scripts/generated.sh runs it. Each language's program takes the step as its argument, and checks the responses.
"""

import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import go_example
from carillon.testing import Node

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
JAR = os.environ["GENERATOR_JAR"]
JAVA = ["java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"]  # These suit a short run.
ORDER, MATCH = "order/anna/9", "match/7"


def run(*command, directory, **variables):
    environment = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}
    result = subprocess.run(
        command, cwd=directory, env=environment | variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
        text=True, timeout=600, check=False,
    )
    assert result.returncode == 0, f"{command} exited with status {result.returncode}:\n{result.stdout[-6000:]}"
    return result.stdout


def generate(node, directory, language, options):
    document = f"{node.url}/v1/openapi-backend.json"
    run(
        *JAVA, "-jar", JAR, "generate", "-i", document, "-g", language, "-o", "carillon",
        "--global-property", "apiDocs=false,apiTests=false,modelDocs=false,modelTests=false",
        *(["-p", options] if options else []), directory=directory,
    )


def build_go(node, directory):
    generate(node, directory, "go", "packageName=carillon,withGoMod=false")
    for name in ("go.mod", "main.go", "retrying.go"):
        shutil.copy(ROOT / "Docs/Examples/Go" / name, directory)
    for program, source in (("example", "."), ("order", HERE / "order.go")):
        run("go", "build", "-o", program, source, directory=directory, GOPROXY="off", GOTOOLCHAIN="local")
    return [directory / "order"]


def build_java(node, directory):
    # Debian lacks jackson-databind-nullable and Jackson's module for java.time, so Jackson is the generator's own.
    generate(node, directory, "java", "library=native,openApiNullable=false")
    libraries = ["geronimo-annotation-1.3-spec", "jsr305", "httpmime", "httpcore"]
    path = ":".join(["classes", *(f"/usr/share/java/{name}.jar" for name in libraries), JAR])
    sources = [HERE / "Order.java", *(directory / "carillon/src/main").rglob("*.java")]
    run("javac", "-proc:none", "-cp", path, "-d", "classes", *sources, directory=directory)
    return [*JAVA, "-cp", path, "Order"]


def build_ruby(node, directory):
    generate(node, directory, "ruby", "")
    return ["ruby", "-I", "carillon/lib", HERE / "order.rb"]


def build_php(node, directory):
    generate(node, directory, "php", "")
    return ["php", HERE / "order.php"]


def play_order(node, step):
    """With `put` and `end`."""
    anna = node.add_phone("anna")
    step("place")
    anna.wait_for_card(ORDER, state={"eta": {"minutes": 25}}, alert={"title": "Placed"})
    step("move")
    anna.wait_for_card(ORDER, state={"eta": {"minutes": 5}})
    assert node.client.activity(ORDER)["timeline"]["entries"][0]["event"] == "end"
    step("deliver")
    assert anna.wait_for_card(ORDER, state={"eta": {"minutes": 5}}, status="ended").alerts == 1


def play_match(node, step):
    """With events, whose flags and lists are in the query."""
    fans = [node.add_phone("anna"), node.add_phone("ben", topics=["red"]), node.add_phone("cleo", topics=["blue"])]
    step("start")
    for phone in fans:
        phone.wait_for_card(MATCH, state={"score": {"red": 0}}, alert={"title": "Kick-off"})
    step("update")
    for phone in fans:
        phone.wait_for_card(MATCH, state={"score": {"red": 2}})
    assert node.client.activity(MATCH)["timeline"]["entries"][0]["result"] == "pending", "the timeline was cleared"
    assert node.client.topic_size("red") == 1, "a change of language cleared the device's topics"
    step("end")
    for phone in fans:
        phone.wait_for_card(MATCH, state={"score": {"red": 2}}, status="ended")
    step("channel")


def play(node, program, directory):
    def step(name):
        run(*program, name, directory=directory, CARILLON_URL=node.url, CARILLON_TOKEN=node.token)

    for scenario in (play_order, play_match):
        node.reset()
        scenario(node, step)


def main():
    builders = {"go": build_go, "java": build_java, "ruby": build_ruby, "php": build_php}
    with Node.start(app="shop") as node:
        for language in sys.argv[1:]:
            begun = time.monotonic()
            with tempfile.TemporaryDirectory() as name:
                directory = Path(name)
                play(node, builders[language](node, directory), directory)
                if language == "go":
                    go_example.check(node, directory / "example")
            print(f"{language}: passed in {time.monotonic() - begun:.0f} s", flush=True)


main()
