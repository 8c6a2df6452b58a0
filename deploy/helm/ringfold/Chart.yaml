apiVersion: v2
name: ringfold
description: An event-sourced customer datastore
version: 0.1.0
appVersion: 0.1.0
# The pods use the `sleep` action of lifecycle hooks.
kubeVersion: ">=1.30.0-0"
