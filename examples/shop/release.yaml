x-skep: {rollback-on-failure: true}
services:
  web:
    x-skep:
      update: {canary: 1, canary-weight: 10, max-error-rate: 2, auto-promote: 30s}
