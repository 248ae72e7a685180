namespace: drcm
name: cluster
version: 2.0.0
description: Installs, configures and upgrades clusters of drcm
readme: README.md
authors: [drcm]
license: [Apache-2.0]
tags: [linux, infrastructure]
