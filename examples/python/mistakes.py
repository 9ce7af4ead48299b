"""For each kind of fault, a usual mistake and its correction.

    stator start --in-memory --regions us-east-1,eu-west-1 --lambda-endpoint http://127.0.0.1:9001
    python3 mistakes.py http://localhost:8000 9001 [KIND]...

Each mistake passes without faults, and fails with its fault. Each correction passes with that fault, and with all.
"""

from __future__ import annotations

import json
import secrets
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import boto3
from boto3.dynamodb.conditions import Attr, Key
from botocore.config import Config
from botocore.exceptions import BotoCoreError, ClientError

HOME, AWAY = "us-east-1", "eu-west-1"
QUICKLY = {"Delay": 0.1, "MaxAttempts": 600}
FIRST = {"user": "ada", "number": 1}
ORDERS = [{**FIRST, "number": number, "state": "open" if number == 3 else "paid"} for number in (1, 2, 3)]
OF_ADA = Key("user").eq("ada")
SESSION_LOCK = threading.Lock()


def eventually(is_true: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not is_true():
        assert time.monotonic() < deadline, "it has not happened within a minute"
        time.sleep(0.05)


class Shop:
    """A new account, with three orders of Ada in the table "orders"."""

    def __init__(self, endpoint: str) -> None:
        self.endpoint = endpoint
        self.key = str(10**11 + secrets.randbelow(9 * 10**11))
        self.db = self.connect()
        self.client = self.db.meta.client
        self.orders = self.create("orders")
        self.orders.wait_until_exists(WaiterConfig=QUICKLY)
        for order in ORDERS:
            self.orders.put_item(Item=order)

    def connect(self, service: str = "dynamodb", region: str = HOME, attempts: int = 3, timeout: float = 60) -> Any:
        config = Config(retries={"mode": "standard", "total_max_attempts": attempts}, read_timeout=timeout, proxies={})
        with SESSION_LOCK:
            create = boto3.resource if service == "dynamodb" else boto3.client
            return create(
                service,
                region,
                endpoint_url=self.endpoint,
                aws_access_key_id=self.key,
                aws_secret_access_key="any",
                config=config,
            )

    def create(self, name: str) -> Any:
        types = {"user": "S", "number": "N", "state": "S"}
        return self.db.create_table(
            TableName=name,
            BillingMode="PAY_PER_REQUEST",
            AttributeDefinitions=[{"AttributeName": it, "AttributeType": types[it]} for it in types],
            KeySchema=[{"AttributeName": "user", "KeyType": "HASH"}, {"AttributeName": "number", "KeyType": "RANGE"}],
            GlobalSecondaryIndexes=[
                {
                    "IndexName": "byState",
                    "KeySchema": [{"AttributeName": "state", "KeyType": "HASH"}],
                    "Projection": {"ProjectionType": "ALL"},
                }
            ],
            StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_AND_OLD_IMAGES"},
        )

    def query(self, **options: object) -> list[Any]:
        """Reads all pages."""
        pages = self.client.get_paginator("query").paginate(TableName="orders", **options)
        return [item for page in pages for item in page["Items"]]

    def first(self) -> Any:
        return self.orders.get_item(Key=FIRST, ConsistentRead=True).get("Item")

    def call(self, operation: str, **members: object) -> Any:
        """Makes one of Stator's calls for tests."""
        headers = {
            "Content-Type": "application/json",
            "X-Amz-Target": f"StatorAdmin_20261221.{operation}",
            "X-Stator-Access-Key": self.key,
        }
        request = urllib.request.Request(self.endpoint, json.dumps(members).encode(), headers)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request) as answer:
            return json.load(answer)


@dataclass(frozen=True)
class Example:
    run: Callable[[Shop, bool], None]
    """Its second argument says whether the mistake is corrected."""
    fault: dict[str, object]
    prepare: Callable[[Shop], None] | None


EXAMPLES: dict[str, Example] = {}


def example(
    kind: str, prepare: Callable[[Shop], None] | None = None, **fault: object
) -> Callable[[Callable[[Shop, bool], None]], Callable[[Shop, bool], None]]:
    def add(run: Callable[[Shop, bool], None]) -> Callable[[Shop, bool], None]:
        EXAMPLES[kind] = Example(run, {"Kind": kind, **fault}, prepare)
        return run

    return add


@example("short-page")
def reads_only_the_first_page(shop: Shop, corrected: bool) -> None:
    options = {"KeyConditionExpression": OF_ADA, "ConsistentRead": True}
    found = shop.query(**options) if corrected else shop.orders.query(**options)["Items"]
    assert found == ORDERS


@example("empty-page")
def stops_at_an_empty_page(shop: Shop, corrected: bool) -> None:
    options = {"KeyConditionExpression": OF_ADA, "FilterExpression": Attr("state").eq("open"), "ConsistentRead": True}
    found = []
    for page in shop.client.get_paginator("query").paginate(TableName="orders", **options):
        if not page["Items"] and not corrected:
            break
        found += page["Items"]
    assert found == ORDERS[2:]


@example("unprocessed")
def ignores_unprocessed_items(shop: Shop, corrected: bool) -> None:
    orders = [{"user": "bob", "number": number} for number in range(10)]
    if corrected:
        with shop.orders.batch_writer() as batch:
            for order in orders:
                batch.put_item(Item=order)
    else:
        shop.db.batch_write_item(RequestItems={"orders": [{"PutRequest": {"Item": order}} for order in orders]})
    assert shop.query(KeyConditionExpression=Key("user").eq("bob"), ConsistentRead=True) == orders


def transact(shop: Shop, retried: set[str]) -> None:
    """Cancels the first order in a transaction, which it repeats after some reasons."""
    while True:
        try:
            shop.client.transact_write_items(TransactItems=[{"Delete": {"TableName": "orders", "Key": FIRST}}])
            break
        except shop.client.exceptions.TransactionCanceledException as error:
            if any(reason["Code"] not in retried for reason in error.response["CancellationReasons"]):
                raise
            time.sleep(0.05)
    assert shop.first() is None


THROTTLED = {"ThrottlingError", "ProvisionedThroughputExceeded"}


@example("throttling", Operation="TransactWriteItems")
def expects_the_sdk_to_retry_a_throttled_transaction(shop: Shop, corrected: bool) -> None:
    transact(shop, {"TransactionConflict"} | (THROTTLED if corrected else set()))


@example("conflict")
def does_not_retry_a_conflict(shop: Shop, corrected: bool) -> None:
    transact(shop, THROTTLED | ({"TransactionConflict"} if corrected else set()))


@example("stale-read")
def reads_its_own_write(shop: Shop, corrected: bool) -> None:
    shop.orders.put_item(Item={**FIRST, "state": "sent"})
    assert shop.orders.get_item(Key=FIRST, ConsistentRead=corrected)["Item"]["state"] == "sent"


@example("late-index")
def trusts_an_index(shop: Shop, corrected: bool) -> None:
    shop.orders.put_item(Item={**ORDERS[2], "state": "paid"})
    unpaid = shop.query(IndexName="byState", KeyConditionExpression=Key("state").eq("open"))
    if corrected:
        keys = [{"user": order["user"], "number": order["number"]} for order in unpaid]
        orders = [shop.orders.get_item(Key=key, ConsistentRead=True)["Item"] for key in keys]
        unpaid = [order for order in orders if order["state"] == "open"]
    assert unpaid == []


@example("error-before", Operation="GetItem")
def takes_an_error_for_a_missing_item(shop: Shop, corrected: bool) -> None:
    order = None
    if corrected:
        order = shop.first()
    else:
        with suppress(ClientError):
            order = shop.connect(attempts=1).Table("orders").get_item(Key=FIRST).get("Item")
    assert order == ORDERS[0]


@example("disconnect-before", Operation="GetItem")
def turns_the_retries_off(shop: Shop, corrected: bool) -> None:
    orders = shop.connect(attempts=3 if corrected else 1).Table("orders")
    assert orders.get_item(Key=FIRST, ConsistentRead=True)["Item"] == ORDERS[0]


@example("error-after", Operation="UpdateItem")
def counts_twice(shop: Shop, corrected: bool) -> None:
    if corrected:
        with suppress(shop.client.exceptions.ConditionalCheckFailedException):
            shop.orders.update_item(
                Key=FIRST,
                UpdateExpression="ADD paid :amount, payments :ids",
                ConditionExpression="NOT contains(payments, :id)",
                ExpressionAttributeValues={":amount": 10, ":ids": {"payment-1"}, ":id": "payment-1"},
            )
    else:
        shop.orders.update_item(
            Key=FIRST, UpdateExpression="ADD paid :amount", ExpressionAttributeValues={":amount": 10}
        )
    assert shop.first()["paid"] == 10


@example("disconnect-after", Operation="PutItem")
def loses_a_lock_to_itself(shop: Shop, corrected: bool) -> None:
    is_free = Attr("owner").not_exists()
    condition = is_free | Attr("owner").eq("worker-1") if corrected else is_free
    shop.orders.put_item(Item={"user": "lock", "number": 0, "owner": "worker-1"}, ConditionExpression=condition)


@example("slow-answer", Operation="PutItem", Millis=5000)
def takes_a_timeout_for_a_failed_write(shop: Shop, corrected: bool) -> None:
    order = {**FIRST, "state": "sent"}
    try:
        shop.connect(attempts=1, timeout=3).Table("orders").put_item(Item=order)
        is_sent = True
    except (BotoCoreError, ClientError):
        is_sent = corrected and shop.first() == order
    assert is_sent == (shop.first() == order)


@example("slow-table", Millis=3000)
def writes_to_a_new_table(shop: Shop, corrected: bool) -> None:
    table = shop.create("returns")
    if corrected:
        table.wait_until_exists(WaiterConfig=QUICKLY)
    table.put_item(Item=FIRST)


def let_orders_expire(shop: Shop) -> None:
    setting = {"Enabled": True, "AttributeName": "expires"}
    shop.client.update_time_to_live(TableName="orders", TimeToLiveSpecification=setting)


@example("late-expiry", let_orders_expire, Millis=60_000)
def takes_a_present_item_for_valid(shop: Shop, corrected: bool) -> None:
    now = int(time.time())
    shop.orders.put_item(Item={**FIRST, "expires": now + 600})
    shop.call("SetTime", AdvanceSeconds=3600)
    order = shop.first()
    assert order is None or (corrected and order["expires"] < now + 3600)


RECORDS: dict[str, list[Any]] = {}


class Function(BaseHTTPRequestHandler):
    """Stands for all functions, and keeps the records that each account's trigger delivers."""

    def do_POST(self) -> None:
        for record in json.loads(self.rfile.read(int(self.headers["Content-Length"])))["Records"]:
            RECORDS.setdefault(record["eventSourceARN"].split(":")[4], []).append(record)
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, *_: Any) -> None:
        pass


@example("duplicate-batch")
def sends_a_mail_for_each_record(shop: Shop, corrected: bool) -> None:
    shop.connect("lambda").create_event_source_mapping(
        EventSourceArn=shop.orders.latest_stream_arn, FunctionName="mail", StartingPosition="TRIM_HORIZON"
    )
    eventually(lambda: len(RECORDS.get(shop.key, [])) >= len(ORDERS))
    shop.orders.delete_item(Key=FIRST)  # Its record comes after all others of Ada.
    eventually(lambda: RECORDS[shop.key][-1]["eventName"] == "REMOVE")
    mails = [record["eventID"] for record in RECORDS[shop.key] if record["eventName"] == "INSERT"]
    assert len(set(mails) if corrected else mails) == len(ORDERS)


def add_a_replica(shop: Shop) -> None:
    shop.orders.update(ReplicaUpdates=[{"Create": {"RegionName": AWAY}}])
    away = shop.connect(region=AWAY).Table("orders")
    away.wait_until_exists(WaiterConfig=QUICKLY)
    shop.orders.wait_until_exists(WaiterConfig=QUICKLY)
    shop.orders.put_item(Item={**FIRST, "state": "packed"})
    eventually(lambda: away.get_item(Key=FIRST).get("Item", {}).get("state") == "packed")


@example("late-replica", add_a_replica, Millis=5000)
def gives_a_replica_three_seconds(shop: Shop, corrected: bool) -> None:
    away = shop.connect(region=AWAY).Table("orders")
    shop.orders.put_item(Item={**FIRST, "state": "sent"})

    def has_arrived() -> bool:
        return bool(away.get_item(Key=FIRST, ConsistentRead=True)["Item"]["state"] == "sent")

    if corrected:
        eventually(has_arrived)
    else:
        time.sleep(3)
        assert has_arrived()


def attempt(endpoint: str, kind: str, corrected: bool, faults: str) -> str:
    """Runs an example with no fault, with its own, or with all. Returns its failure with the faults, if it fails."""
    shop = Shop(endpoint)
    each = EXAMPLES[kind]
    if each.prepare is not None:
        each.prepare(shop)
    if faults == "own":
        shop.call("InjectFault", **each.fault)
    else:
        shop.call("SetFaults", Faults=faults, TestName=kind)
    try:
        each.run(shop, corrected)
        return ""
    except (AssertionError, BotoCoreError, ClientError) as error:
        return "\n".join([repr(error), *shop.call("GetFaultReport")["Lines"]])
    finally:
        shop.call("DropAccount")


def check(endpoint: str, kind: str) -> bool:
    report = attempt(endpoint, kind, False, "own")
    surprises = [
        "" if f", {kind}: " in report else f"The mistake has not failed by its fault. {report}",
        attempt(endpoint, kind, False, "none"),
        attempt(endpoint, kind, True, "own"),
        attempt(endpoint, kind, True, "all"),
    ]
    name = EXAMPLES[kind].run.__name__.replace("_", " ")
    print("\n".join([f"{'UNEXPECTED' if any(surprises) else 'found'} {kind}: {name}", *filter(None, surprises)]))
    return not any(surprises)


def main(endpoint: str, function_port: str, *kinds: str) -> int:
    functions = ThreadingHTTPServer(("127.0.0.1", int(function_port)), Function)
    threading.Thread(target=functions.serve_forever, daemon=True).start()
    with ThreadPoolExecutor(4) as threads:
        return 0 if all(list(threads.map(lambda kind: check(endpoint, kind), kinds or EXAMPLES))) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) > 2 else __doc__)
