name: odd-names
description: "ends a comment */ and a line\nimport os \"\"\" \u2028 \\"
config: {class: 1, größe: [1], two words: {a: 1}, nothing: null}
session: meta.seen-up-to
operations:
  put-item:
    description: "*/ stores it\n}"
    means: write
    request: put item
    replyType: done
    args: {self: boolean, request: {oneOf: [a, b]}, 2fa: {list: {of: {map: {for: node}}}}}
    rename: {key: from, value: größe.値, result: state}
    results: {true: applied, false: refused}
  put_item:
    means: write
    replyType: done
    rename: {key: from, value: message-type}
  get:
    request: "取得'\"\\"
    replyType: None
    args: {key: {int: [0, 2]}}
    rename: {key: "a,b`"}
    reply: {properties: {note: {type: [string, "null"]}, Note: {enum: ["it's", 2.5, true]}}}
    errors: {20: {value: null}}
messages:
  config:
  __init__: {fields: {required: [__x, int], properties: {int: {type: integer}, type: {const: __init__}}}}
  constructor: {fields: {anyOf: [{required: [a]}, {required: [b], properties: {b: {items: {type: "null"}}}}]}}
  put-item-event:
events:
  put-item: {fields: {properties: {event_kind: {type: string}, pair: {type: array, minItems: 2, maxItems: 2}}}}
  a.b:c:
checks: [{linearizability: {model: register}}]
