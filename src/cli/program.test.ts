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
