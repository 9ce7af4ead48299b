"""Manages event source mappings through boto3, as two accounts. Usage: boto3_mappings.py ENDPOINT"""
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import boto3
from botocore.config import Config
from botocore.exceptions import ClientError


def client(service, key, secret="secret", attempts=10):
    return boto3.client(service, endpoint_url=sys.argv[1], region_name="us-east-1",
                        aws_access_key_id=key, aws_secret_access_key=secret,
                        config=Config(retries={"mode": "standard", "total_max_attempts": attempts}))


def check(found, expected):
    if found != expected:
        raise AssertionError(f"{found} is not {expected}")


def await_that(holds):
    deadline = time.monotonic() + 60
    while not holds():
        check(time.monotonic() < deadline, True)
        time.sleep(0.1)


def error_of(call, **members):
    try:
        call(**members)
    except ClientError as e:
        return e.response["ResponseMetadata"]["HTTPStatusCode"], e.response["Error"]["Code"]
    return None


tables, ada, bob = client("dynamodb", "ada"), client("lambda", "ada"), client("lambda", "bob")
stream = tables.create_table(
    TableName="triggering", BillingMode="PAY_PER_REQUEST",
    AttributeDefinitions=[{"AttributeName": "pk", "AttributeType": "S"}],
    KeySchema=[{"AttributeName": "pk", "KeyType": "HASH"}],
    StreamSpecification={"StreamEnabled": True, "StreamViewType": "NEW_IMAGE"},
)["TableDescription"]["LatestStreamArn"]
source = dict(EventSourceArn=stream, StartingPosition="LATEST")

# The first creations also race for the hidden table.
with ThreadPoolExecutor(8) as pool:
    outcomes = list(pool.map(
        lambda name: error_of(ada.create_event_source_mapping, FunctionName=name, **source),
        ["a", "b"] * 4))
check(sorted(outcomes, key=bool), [None] * 2 + [(409, "ResourceConflictException")] * 6)

settings = dict(
    BatchSize=7, MaximumBatchingWindowInSeconds=2, ParallelizationFactor=3,
    MaximumRecordAgeInSeconds=60, MaximumRetryAttempts=0, BisectBatchOnFunctionError=True,
    FunctionResponseTypes=["ReportBatchItemFailures"],
    FilterCriteria={"Filters": [{"Pattern": '{"eventName":["INSERT"]}'}]},
    DestinationConfig={"OnFailure": {"Destination": "arn:aws:s3:::failed"}}, **source)
made = ada.create_event_source_mapping(FunctionName="c:$LATEST", **settings)
uuid = made["UUID"]
check((made["ResponseMetadata"]["HTTPStatusCode"], made["State"]), (202, "Creating"))
check(made["FunctionArn"], "arn:aws:lambda:us-east-1:111111111111:function:c:$LATEST")
got = ada.get_event_source_mapping(UUID=uuid)
check({name: got[name] for name in settings}, settings)

impatient = client("lambda", "ada", attempts=1)
for _ in range(20):  # The quotas allow one read a second.
    impatient.get_event_source_mapping(UUID=uuid)

listed = ada.list_event_source_mappings(EventSourceArn=stream, FunctionName=made["FunctionArn"])
check([each["UUID"] for each in listed["EventSourceMappings"]], [uuid])
pages = ada.get_paginator("list_event_source_mappings").paginate(PaginationConfig={"PageSize": 2})
check([len(page["EventSourceMappings"]) for page in pages], [2, 1])

arn = "arn:aws:lambda:us-east-1:111111111111:event-source-mapping:" + uuid
ada.tag_resource(Resource=arn, Tags={"a b+\u00e9": "1", "team": "x", "z": ""})
ada.untag_resource(Resource=arn, TagKeys=["z", "a b+\u00e9"])
check(ada.list_tags(Resource=arn)["Tags"], {"team": "x"})

MISSING, DENIED = (404, "ResourceNotFoundException"), (403, "AccessDeniedException")
INVALID = (400, "InvalidParameterValueException")
check(bob.list_event_source_mappings()["EventSourceMappings"], [])
for call in bob.get_event_source_mapping, bob.update_event_source_mapping, bob.delete_event_source_mapping:
    check(error_of(call, UUID=uuid), MISSING)
check(error_of(bob.list_tags, Resource=arn), DENIED)
check(error_of(bob.list_tags, Resource=arn.replace("1" * 12, "2" * 12)), MISSING)
check(error_of(bob.create_event_source_mapping, FunctionName="a", **source), DENIED)
check(error_of(client("lambda", "ada", "wrong").list_event_source_mappings), (403, "InvalidSignatureException"))
for wrong in (dict(FunctionName="of-bob"), dict(FilterCriteria={"Filters": [{"Pattern": "{"}]}),
              dict(DestinationConfig={"OnFailure": {"Destination": "arn:aws:s3:::of-bob"}})):
    check(error_of(ada.update_event_source_mapping, UUID=uuid, **wrong), INVALID)

paused = ada.update_event_source_mapping(
    UUID=uuid, Enabled=False, FilterCriteria={}, DestinationConfig={"OnFailure": {"Destination": ""}})
check((paused["State"], paused["BatchSize"]), ("Disabling", 7))
check((paused.get("FilterCriteria"), paused["DestinationConfig"]), (None, {"OnFailure": {}}))
await_that(lambda: ada.get_event_source_mapping(UUID=uuid)["State"] == "Disabled")
check(ada.delete_event_source_mapping(UUID=uuid)["State"], "Deleting")
await_that(lambda: error_of(ada.get_event_source_mapping, UUID=uuid) == MISSING)
check(tables.list_tables()["TableNames"], ["triggering"])
print("all passed")
