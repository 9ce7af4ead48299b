credentials:
  - {accessKeyId: root, secretAccessKey: secret, account: "111111111111"}
  # Has the items of her own partition key.
  - accessKeyId: ada
    secretAccessKey: secret
    account: "111111111111"
    user: ada
    policies:
      - Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action: ["dynamodb:*Item", "dynamodb:Query", "dynamodb:PartiQL*"]
            Resource: ["arn:aws:dynamodb:*:*:table/games", "arn:aws:dynamodb:*:*:table/games/index/*"]
            Condition:
              ForAllValues:StringEquals: {"dynamodb:LeadingKeys": ["${aws:username}"]}
          - Effect: Deny
            Action: dynamodb:PartiQLSelect
            Resource: "*"
            Condition:
              Bool: {"dynamodb:FullTableScan": "true"}
  # Has every attribute but pin, and asks only for the partition key "all".
  - accessKeyId: clerk
    secretAccessKey: secret
    account: "111111111111"
    user: clerk
    policies:
      - Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action: ["dynamodb:*GetItem", "dynamodb:UpdateItem", "dynamodb:ConditionCheckItem", "dynamodb:Query",
              "dynamodb:Scan", "dynamodb:PartiQLSelect", "dynamodb:PartiQLUpdate"]
            Resource: ["arn:aws:dynamodb:*:*:table/games", "arn:aws:dynamodb:*:*:table/games/index/*"]
            Condition:
              ForAllValues:StringEquals: {"dynamodb:Attributes": [k, s, x]}
              StringEqualsIfExists:
                dynamodb:Select: SPECIFIC_ATTRIBUTES
                dynamodb:ReturnValues: [NONE, UPDATED_OLD, UPDATED_NEW]
  # Reads the partition key "ada" under ForAnyValue.
  - accessKeyId: any
    secretAccessKey: secret
    account: "111111111111"
    policies:
      - Statement:
          - {Effect: Allow, Action: "dynamodb:PartiQLSelect", Resource: "*",
            Condition: {"ForAnyValue:StringEquals": {"dynamodb:LeadingKeys": ada}}}
  # Has Denies that match only the keys which released versions give a statement.
  - accessKeyId: fenced
    secretAccessKey: secret
    account: "111111111111"
    policies:
      - Statement:
          - {Effect: Allow, Action: "dynamodb:PartiQL*", Resource: "*"}
          - {Effect: Deny, Action: "dynamodb:PartiQLInsert", Resource: "*",
            Condition: {"Null": {"dynamodb:ReturnValues": "true"}}}
          - {Effect: Deny, Action: "dynamodb:PartiQLDelete", Resource: "*",
            Condition: {"Null": {"dynamodb:EnclosingOperation": "true"}}}
          - {Effect: Deny, Action: "dynamodb:PartiQLSelect", Resource: "arn:aws:dynamodb:*:*:table/vault",
            Condition: {Bool: {"dynamodb:FullTableScan": "false"}}}
          - {Effect: Deny, Action: "dynamodb:PartiQLSelect", Resource: "*",
            Condition: {"ForAllValues:StringEquals": {"dynamodb:Attributes": pin}}}
          - {Effect: Deny, Action: "dynamodb:PartiQLSelect", Resource: "*",
            Condition: {"ForAnyValue:StringEquals": {"dynamodb:LeadingKeys": ada}, "ForAnyValue:StringLike": {"dynamodb:LeadingKeys": "b*"}}}
  # Reads one stream.
  - accessKeyId: reader
    secretAccessKey: secret
    account: "111111111111"
    user: reader
    policies:
      - Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action: ["dynamodb:DescribeStream", "dynamodb:GetShardIterator", "dynamodb:GetRecords", "dynamodb:ListStreams"]
            Resource: "arn:aws:dynamodb:*:*:table/games/stream/*"
  # Manages the mappings of one team's functions.
  - accessKeyId: deployer
    secretAccessKey: secret
    account: "111111111111"
    user: deployer
    policies:
      - Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action: "lambda:*EventSourceMapping"
            Resource: "*"
            Condition:
              ArnLike: {"lambda:FunctionArn": "arn:aws:lambda:*:*:function:mine*"}
              StringEquals: {"aws:ResourceTag/team": red}
          - Effect: Allow
            Action: ["lambda:InvokeFunction", "dynamodb:*"]
            Resource: ["arn:aws:lambda:*:*:function:mine", "arn:aws:dynamodb:*:*:table/games/stream/*"]
  # Restores into any table but those of production, and imports one object.
  - accessKeyId: restorer
    secretAccessKey: secret
    account: "111111111111"
    user: restorer
    policies:
      - Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action: "dynamodb:Restore*"
            Resource: "arn:aws:dynamodb:*:*:table/games*"
          - Effect: Allow
            Action: ["dynamodb:*Item", "dynamodb:Query", "dynamodb:Scan", "dynamodb:ImportTable"]
            Resource: "arn:aws:dynamodb:*:*:table/*-copy"
          - Effect: Allow
            Action: ["s3:ListBucket", "s3:GetObject"]
            Resource: ["arn:aws:s3:::out", "arn:aws:s3:::out/one", "arn:aws:s3:::out/two"]
          - Effect: Deny
            Action: ["dynamodb:Restore*", "s3:GetObject"]
            Resource: ["arn:aws:dynamodb:*:*:table/prod-*", "arn:aws:s3:::out/two.old"]
          - {Effect: Deny, Action: "dynamodb:DescribeEndpoints", Resource: "*"}
  # Has one region.
  - accessKeyId: eastern
    secretAccessKey: secret
    account: "111111111111"
    user: eastern
    policies:
      - Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action: "dynamodb:*"
            Resource: "*"
            Condition:
              StringEquals: {"aws:RequestedRegion": us-east-1}
  # Adds replicas from one region to another.
  - accessKeyId: replicator
    secretAccessKey: secret
    account: "111111111111"
    user: replicator
    policies:
      - Version: "2012-10-17"
        Statement:
          - Effect: Allow
            Action: dynamodb:UpdateTable
            Resource: "arn:aws:dynamodb:us-east-1:*:table/spread"
          - Effect: Allow
            Action: ["dynamodb:CreateTable*", "dynamodb:Query", "dynamodb:Scan", "dynamodb:*Item"]
            Resource: "*"
            Condition:
              StringEquals: {"aws:RequestedRegion": eu-west-1}
