import { type QueueOp, queueModel } from './model.js';

test.each<[values: string[], QueueOp, next: string[][]]>([
  [['x'], { is: 'enqueue', value: 'y' }, [['x', 'y']]],
  [['x', 'y'], { is: 'dequeue', value: 'x' }, [['y']]],
  [['x', 'y'], { is: 'dequeue', value: 'y' }, []],
  [[], { is: 'dequeue', value: undefined }, [[]]],
  [['x'], { is: 'dequeue', value: undefined }, []],
  [['x', 'y'], { is: 'take' }, [['y']]],
])('steps the queue %j by %j', (values, op, next) => expect(queueModel.step(values, op)).toEqual(next));
