"""The fixture `carillon_node`. Load it with `-p carillon.pytest_plugin`.

It has no entry point, so that installing the client changes nothing in a project's tests.
"""

import os

import pytest

from .testing import Node, NodeError

_NODE: pytest.StashKey[Node] = pytest.StashKey()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("carillon_app", "The app's name on the test node.")
    parser.addini(
        "carillon_env", "Variables for the backend, as NAME=VALUE with {url}, {app} and {token}.", type="linelist"
    )
    parser.addini(
        "carillon_settings", "Variables for a node that the tests start, as NAME=VALUE with {root}.", type="linelist"
    )


@pytest.hookimpl(tryfirst=True)
def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Sets the backend's variables before conftest.py or another plugin imports the backend."""
    _set_backend_variables(early_config)


def pytest_configure(config: pytest.Config) -> None:
    """Does the same if conftest.py has loaded this plugin."""
    _set_backend_variables(config)


@pytest.fixture(scope="session")
def carillon_session_node(pytestconfig: pytest.Config) -> Node:
    """The same node without a reset, for fixtures of a wider scope, such as one that starts the backend."""
    try:
        return _node(pytestconfig)
    except NodeError as error:
        raise pytest.fail.Exception(str(error), pytrace=False) from None


@pytest.fixture
def carillon_node(carillon_session_node: Node) -> Node:
    """A Carillon node that sends only to simulated phones, and has no phones, devices, activities or channels yet."""
    carillon_session_node.reset()
    return carillon_session_node


def _set_backend_variables(config: pytest.Config) -> None:
    if _NODE in config.stash or not config.getini("carillon_env"):
        return
    try:
        node = _node(config)
    except NodeError as error:
        raise pytest.UsageError(str(error)) from None
    patch = pytest.MonkeyPatch()
    config.add_cleanup(patch.undo)
    for name, value in _variables(config, "carillon_env", url=node.url, app=node.app, token=node.token).items():
        patch.setenv(name, value)


def _node(config: pytest.Config) -> Node:
    if _NODE not in config.stash:
        app = config.getini("carillon_app") or None
        if url := os.environ.get("CARILLON_TEST_URL"):
            node = _running_node(url, app)
        else:
            node = Node.start(app=app, settings=_variables(config, "carillon_settings", root=str(config.rootpath)))
        config.add_cleanup(node.close)
        config.stash[_NODE] = node
    return config.stash[_NODE]


def _running_node(url: str, app: str | None) -> Node:
    if int(os.environ.get("PYTEST_XDIST_WORKER_COUNT", "1")) > 1:
        raise NodeError(
            "Parallel workers cannot share one node, because each test resets it. "
            "Run without -n, or unset CARILLON_TEST_URL so that each worker starts its own."
        )
    token, password = os.environ.get("CARILLON_TEST_TOKEN"), os.environ.get("CARILLON_TEST_PASSWORD")
    if not token or not password:
        raise NodeError(
            "CARILLON_TEST_URL needs the producer's token in CARILLON_TEST_TOKEN, "
            "and the console's password in CARILLON_TEST_PASSWORD."
        )
    return Node(url, token=token, password=password, app=app)


def _variables(config: pytest.Config, option: str, **placeholders: str) -> dict[str, str]:
    variables: dict[str, str] = {}
    for number, line in enumerate(config.getini(option), 1):
        name, separator, value = line.partition("=")
        if not separator or not name.strip():
            raise pytest.UsageError(f"Line {number} of {option} must have the form NAME=VALUE.")
        for placeholder, text in placeholders.items():
            value = value.replace(f"{{{placeholder}}}", text)
        variables[name.strip()] = value.strip()
    return variables
