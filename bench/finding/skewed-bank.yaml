name: skewed-bank
description: a bank that must also tolerate wrong clocks
extends: bank
tolerates: {loss: true, duplication: true, reordering: true, crashes: true, skew: true}
