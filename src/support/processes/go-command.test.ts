import { parseGoRunCommand } from './go-command.js';

test.each([
  ['go run .', { go: 'go', directory: '.', flags: [], targets: ['.'], args: [] }],
  ['go run a.go b.go -v c.go', { targets: ['a.go', 'b.go'], args: ['-v', 'c.go'] }],
  ['go run --tags x -v -ldflags=-s ./n a.go', { flags: ['-tags=x', '-v', '-ldflags=-s'], args: ['a.go'] }],
  ['/opt/go -C sub run .', { go: '/opt/go', directory: 'sub', flags: [] }],
  ['env A=b=c go1.24.9 run -C=sub .', { variables: { A: 'b=c' }, directory: 'sub' }],
])('parses %s', (command, expected) => {
  expect(parseGoRunCommand(command.split(' '))).toMatchObject(expected);
});

test.each(['go test .', 'go run', 'cargo run .', 'env -i go run .'])('ignores %s', (command) => {
  expect(parseGoRunCommand(command.split(' '))).toBeUndefined();
});
