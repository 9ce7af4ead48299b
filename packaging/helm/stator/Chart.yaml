apiVersion: v2
name: stator
description: A cluster of Stator, the DynamoDB-compatible database, in three zones
version: 0.1.0
