"""Gives each test of pytest an account of one server. It does nothing unless the configuration asks for it."""

from __future__ import annotations

import math
import os
import re
from collections.abc import Generator
from importlib import metadata
from typing import Any

import pytest

from .testing import Account, Server, StatorError

# The workers of xdist inherit this variable from the process that has started the server.
_ENDPOINT = "STATOR_TEST_ENDPOINT"
_ACCOUNT = pytest.StashKey[Account]()
_SERVER = pytest.StashKey[Server]()
_HAS_BEGUN = pytest.StashKey[bool]()


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini("stator", "Run a Stator server for the tests. stator_seed implies it.", type="bool", default=False)
    parser.addini("stator_seed", "The directory of 'stator start --seed', relative to the root directory.")
    parser.addini("stator_flags", "Further flags of 'stator start'.", type="args")
    parser.addini("stator_reset", "Whether each test begins anew.", type="bool", default=True)
    parser.addini("stator_faults", "The faults that each test gets, as for 'stator start --faults'.")


def pytest_load_initial_conftests(early_config: pytest.Config) -> None:
    """Sets the variables before the application is imported, which may create its clients then."""
    seed = early_config.getini("stator_seed")
    arguments = early_config.known_args_namespace
    if not (seed or early_config.getini("stator")) or arguments.help or arguments.version:
        return
    environment = pytest.MonkeyPatch()
    early_config.add_cleanup(environment.undo)
    if "PYTEST_XDIST_WORKER" not in os.environ or _ENDPOINT not in os.environ:
        try:
            server = Server(early_config.rootpath / seed if seed else None, early_config.getini("stator_flags"))
        except (OSError, StatorError) as error:
            raise pytest.UsageError(f"stator: {error}") from error
        early_config.add_cleanup(server.close)
        early_config.stash[_SERVER] = server
        environment.setenv(_ENDPOINT, server.endpoint)
    account = Account(os.environ[_ENDPOINT], os.environ.get("AWS_DEFAULT_REGION") or "us-east-1")
    early_config.stash[_ACCOUNT] = account
    _point_to(account, environment)


def _point_to(account: Account, environment: pytest.MonkeyPatch) -> None:
    environment.setenv("AWS_ENDPOINT_URL_DYNAMODB", account.endpoint)
    environment.setenv("AWS_ENDPOINT_URL_DYNAMODB_STREAMS", account.endpoint)
    own_lambda = os.environ.get("AWS_ENDPOINT_URL_LAMBDA") or os.environ.get("AWS_ENDPOINT_URL")
    if not own_lambda or own_lambda.startswith(f"{os.environ[_ENDPOINT]}/"):  # A worker inherits that of its parent.
        environment.setenv("AWS_ENDPOINT_URL_LAMBDA", account.endpoint)  # for the calls on triggers
    environment.setenv("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "false")
    environment.setenv("AWS_DEFAULT_REGION", account.region)
    environment.setenv("AWS_ACCESS_KEY_ID", account.access_key_id)
    environment.setenv("AWS_SECRET_ACCESS_KEY", account.secret_access_key)
    for name in ("AWS_PROFILE", "AWS_SESSION_TOKEN", "AWS_SECURITY_TOKEN"):
        environment.delenv(name, raising=False)


def pytest_report_header(config: pytest.Config) -> list[str]:
    server = config.stash.get(_SERVER, None)
    return [] if server is None else [f"stator: {server.endpoint}", *server.log().splitlines()]


def pytest_configure(config: pytest.Config) -> None:
    if _SERVER in config.stash and _botocore_version() < (1, 31):
        warning = "this botocore ignores AWS_ENDPOINT_URL_DYNAMODB. A client without **stator.config calls AWS."
        config.issue_config_time_warning(pytest.PytestConfigWarning(f"stator: {warning}"), stacklevel=2)


def _botocore_version() -> tuple[float, ...]:
    try:
        return tuple(int(part) for part in metadata.version("botocore").split(".")[:2])
    except metadata.PackageNotFoundError:
        return (math.inf,)


@pytest.fixture(autouse=True)
def _stator_reset(pytestconfig: pytest.Config, request: pytest.FixtureRequest) -> Generator[None, None, None]:
    """A worker keeps one key, because a client reads the variables only once. Dropping the account makes it new."""
    account = pytestconfig.stash.get(_ACCOUNT, None)
    if account is None:
        yield
        return
    _check_unchanged(account)
    resets, faults = pytestconfig.getini("stator_reset"), pytestconfig.getini("stator_faults")
    if resets:
        account.drop(keep_states=True)
    if faults:
        account.set_faults(f"none,{faults}", test_name=request.node.nodeid[:1000])
    request.node.stash[_HAS_BEGUN] = True
    yield
    if resets or faults:  # Fixtures of a wider scope run before the next test's account is made new.
        account._end_faults()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(item: pytest.Item) -> Generator[None, Any, None]:
    report = (yield).get_result()
    account = item.config.stash.get(_ACCOUNT, None)
    if account is None or not report.failed:
        return
    server_has_faults = any(flag.startswith("--faults") for flag in item.config.getini("stator_flags"))
    if _HAS_BEGUN not in item.stash and not (account._has_faults or server_has_faults):
        return  # A fixture of a wider scope has failed, and the report is that of the test before.
    try:
        text = account.fault_report()
    except StatorError as error:  # Raised here, it would end the whole run.
        text = str(error)
    if text and hasattr(report.longrepr, "addsection"):  # Only this is in the XML for CI, and cannot be hidden.
        report.longrepr.addsection("Stator's faults", text)
    elif text:
        report.sections.append(("Stator's faults", text))


def _check_unchanged(account: Account) -> None:
    """With another endpoint, or the key of another account, the tests would share tables that nothing resets.

    With a key of AWS, a client that ignores the endpoint would change real tables.
    """
    key = os.environ.get("AWS_ACCESS_KEY_ID", "")
    if os.environ.get("AWS_ENDPOINT_URL_DYNAMODB") != account.endpoint:
        changed = "AWS_ENDPOINT_URL_DYNAMODB"
    elif key != account.access_key_id and re.fullmatch(r"[0-9]{12}|A[KS]IA\w{16}(?<!EXAMPLE)", key):
        changed = "AWS_ACCESS_KEY_ID"
    else:
        return
    raise pytest.UsageError(f"stator: the tests have changed {changed}. Remove that line: Stator sets it.")


@pytest.fixture(scope="session")
def stator(pytestconfig: pytest.Config) -> Account:
    """The account of the current test."""
    account = pytestconfig.stash.get(_ACCOUNT, None)
    if account is None:
        raise pytest.UsageError("stator: no server runs. Set stator_seed, or stator = true, in pytest's configuration.")
    return account
