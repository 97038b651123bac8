apiVersion: v2
name: trivet
description: A sharded, replicated key-value cluster that speaks the Redis protocol
type: application
version: 0.4.0
appVersion: "0.4.0"
