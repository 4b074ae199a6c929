process.stdout.write(await (await fetch('https://api.payments.test/')).text());
