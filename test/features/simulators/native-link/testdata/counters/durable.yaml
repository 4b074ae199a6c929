name: durable-counter
extends: g-counter
tolerates: {crashes: true, loss: true, reordering: true}
