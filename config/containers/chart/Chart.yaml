apiVersion: v2
name: cartwheel
description: A replicated key-value store that keeps taking writes while machines fail, with Redis gateways
version: 0.15.0
appVersion: 0.15.0
