import { listInstructions } from './container.js';

test.each([
  ['RUN <<EOF\nnpm ci\nnpm run build\nEOF', 'npm ci;npm run build;'],
  ['RUN cat <<EOF >.npmrc && npm ci\nfund=false\nEOF', 'cat >.npmrc && npm ci;fund=false;'],
  ['COPY <<EOF /app/config.json\n{}\nEOF', '/app/config.json'],
])('keeps the line of the here-document in %j', (text, rest) => {
  expect(listInstructions(`${text}\nCMD start`).map((instruction) => instruction.rest)).toEqual([rest, 'start']);
});
