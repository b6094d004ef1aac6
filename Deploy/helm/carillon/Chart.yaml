apiVersion: v2
name: carillon
description: A cluster that delivers iOS Live Activity updates through APNs
type: application
version: 0.10.0
appVersion: "0.10.0"
kubeVersion: ">=1.28.0-0"
keywords: [apns, live-activities, push]
