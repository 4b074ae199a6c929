import { createFullProgram } from './program.js';

test('every command, argument and flag has a description, and every command has examples', async () => {
  const { commands } = await createFullProgram();
  expect(commands.map((command) => command.name())).toEqual(expect.arrayContaining(['run', 'check', 'completion']));
  for (const command of commands) {
    let help = '';
    command.configureOutput({ writeOut: (text) => void (help += text) }).outputHelp();
    expect(help).toMatch(new RegExp(`\\nExamples.*:\\n.*touchstone ${command.name()}`, 's'));
    const parts = [...command.registeredArguments, ...command.options].map(({ description }) => description);
    for (const description of [command.description(), ...parts]) expect(description).toMatch(/\w+ \w+/);
  }
});

test('the help leads from the six properties to CI, and then to services, on about one screen', async () => {
  const help = (await createFullProgram()).helpInformation();
  expect(help).toMatch(
    /causal order.*money conservation.*touchstone run.*touchstone check.*touchstone init.*CI:\n.*conform.*service/s,
  );
  expect(help.split('\n').length).toBeLessThan(50);
});
