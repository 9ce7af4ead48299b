import time
from datetime import datetime, timedelta

import boto3
import pytest
from botocore.exceptions import ClientError

from stator_db.testing import StatorError


@pytest.fixture
def sessions(stator):
    return boto3.resource("dynamodb", **stator.config).Table("sessions")


def log_in(sessions, name):
    sessions.put_item(Item={"id": name, "expires": int(time.time()) + 3600})


@pytest.mark.parametrize("attempt", range(4))
def test_each_begins_with_the_seed(sessions, attempt):
    assert sessions.scan()["Count"] == 1
    log_in(sessions, "second")
    assert sessions.scan()["Count"] == 2


def test_a_session_lasts_an_hour(stator, sessions):
    log_in(sessions, "second")
    stator.set_time(datetime.now())
    stator.advance_time(timedelta(minutes=50))
    assert sessions.scan()["Count"] == 2
    stator.advance_time(timedelta(minutes=10))
    assert sessions.scan()["Count"] == 1


def test_a_state_comes_back(stator, sessions):
    log_in(sessions, "second")
    stator.save_state("two")
    stator.empty_table("sessions")
    assert sessions.scan()["Count"] == 0
    stator.restore_state("two")
    assert sessions.scan()["Count"] == 2
    stator.delete_state("two")
    with pytest.raises(StatorError, match="has no saved state"):
        stator.restore_state("two")
    stator.reset()
    assert sessions.scan()["Count"] == 1


def test_a_login_is_one_write(stator, sessions):
    log_in(sessions, "second")
    with pytest.raises(ClientError):
        log_in(sessions, "")
    assert [(each.write_units, each.error) for each in stator.requests()] == [(1, None), (0, "ValidationException")]
