apiVersion: v2
name: quorate
description: A Quorate cluster with mutual TLS and roles, which forms by itself. Install one in each namespace.
version: 0.10.0
appVersion: 0.10.0
