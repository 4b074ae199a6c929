/** A branch-bank assignment input and thirty outputs submitted for it. */

export const SUBMISSION_INPUT = `[
 {"id": 1, "type": "customer", "events": [{"id": 1, "interface": "deposit", "money": 50}, {"id": 2, "interface": "query"}]},
 {"id": 2, "type": "customer", "events": [{"id": 3, "interface": "withdraw", "money": 30}, {"id": 4, "interface": "query"}]},
 {"id": 3, "type": "customer", "events": [{"id": 5, "interface": "withdraw", "money": 900}, {"id": 6, "interface": "query"}]},
 {"id": 1, "type": "branch", "balance": 400},
 {"id": 2, "type": "branch", "balance": 400},
 {"id": 3, "type": "branch", "balance": 400}
]`;

const customerOutput = (id: number, name: string, result: string, balance: number) =>
  `{"id": ${id}, "recv": [{"interface": "${name}", "result": "${result}"}, {"interface": "query", "balance": ${balance}}]}`;
const CUSTOMER_1 = customerOutput(1, 'deposit', 'success', 450);
const CUSTOMER_2 = customerOutput(2, 'withdraw', 'success', 420);
const CUSTOMER_3 = customerOutput(3, 'withdraw', 'fail', 420);
export const CORRECT_OUTPUT = `[\n${CUSTOMER_1},\n${CUSTOMER_2},\n${CUSTOMER_3}\n]\n`;

const withReplacement = (from: string | RegExp, to: string): string => CORRECT_OUTPUT.replace(from, to);

/** For each file name: its contents, the expected verdict, and a pattern for the explanation. */
export const THIRTY_SUBMISSIONS: Readonly<
  Record<string, readonly [file: string | Uint8Array, verdict: string, explanation: RegExp]>
> = {
  '01-right.json': [CORRECT_OUTPUT, 'pass', /^\d+ values compared$/],
  '02-bom.json': [`\ufeff${CORRECT_OUTPUT}`, 'pass', /^\d+ values compared$/],
  '03-powershell.json': [
    Buffer.from(`\ufeff${CORRECT_OUTPUT.replaceAll('\n', '\r\n')}`, 'utf16le'),
    'pass',
    /^\d+ values compared$/,
  ],
  '04-utf16.txt': [Buffer.from(CORRECT_OUTPUT, 'utf16le'), 'unreadable', /^the file is not text; save it as/],
  '05-log-lines.txt': [
    `Server listening on 50051\n[INFO] branch 1 up\n${CORRECT_OUTPUT}done in 3s\n`,
    'pass',
    /^\d+ values compared$/,
  ],
  '06-chat.txt': [
    `Here is my output:\n\`\`\`json\n${CORRECT_OUTPUT}\`\`\`\nHope that helps!\n`,
    'pass',
    /^\d+ values compared$/,
  ],
  '07-python.txt': [CORRECT_OUTPUT.replaceAll('"', "'"), 'pass', /^\d+ values compared$/],
  '08-lines.jsonl': [`${CUSTOMER_1}\n${CUSTOMER_2}\n${CUSTOMER_3}\n`, 'pass', /^\d+ values compared$/],
  '09-colors.log': [`\u001b[32m${CORRECT_OUTPUT}\u001b[0m`, 'pass', /^\d+ values compared$/],
  '10-all-at-once.json': [CORRECT_OUTPUT.replace(/450/, '420'), 'pass', /^\d+ values compared$/],
  '11-old-mac.txt': [CORRECT_OUTPUT.replaceAll('\n', '\r'), 'pass', /^\d+ values compared$/],
  '12-texts.json': [CORRECT_OUTPUT.replace(/: (\d+)}/g, ': "$1.00"}'), 'pass', /^\d+ values compared$/],
  '13-lost-deposit.json': [
    withReplacement('450', '400'),
    'fail',
    /^customer-1's request to branch-1 returned balance 400/,
  ],
  '14-deposit-twice.json': [withReplacement('450', '500'), 'fail', /returned balance 500/],
  '15-withdrawal-adds.json': [CORRECT_OUTPUT.replaceAll('420', '480'), 'fail', /returned balance 480/],
  '16-not-yet-propagated.json': [withReplacement(/420(?=.*\n\])/, '370'), 'pass', /^\d+ values compared$/],
  '17-overdrawn.json': [CORRECT_OUTPUT.replace('"fail"', '"success"'), 'fail', /was applied, but/],
  '18-refused.json': [withReplacement(/success(.*420)/, 'fail$1'), 'fail', /was refused, but/],
  '19-deposit-fails.json': [withReplacement('success', 'fail'), 'fail', /but a deposit always succeeds/],
  '20-customer-missing.json': [
    `[${CUSTOMER_1}, ${CUSTOMER_2}]`,
    'fail',
    /^the output has 0 replies for the 2 events of customer-3/,
  ],
  '21-reply-missing.json': [
    withReplacement(/, {"interface": "query", "balance": 450}/, ''),
    'fail',
    /has 1 reply for the 2 events/,
  ],
  '22-balance-and-spelling.json': [
    withReplacement('450', '400').replace('"deposit"', '"deposits"'),
    'fail',
    /returned balance 400/,
  ],
  '23-negative.json': [withReplacement(/420(?=.*\n\])/, '-480'), 'fail', /^customer-3's .* returned balance -480/],
  '24-malformed.json': ['{"id": 1, "recv": [{"inter\u0001face" deposit}}}', 'unreadable', /^expected/],
  '25-empty.json': ['', 'unreadable', /^the output is empty/],
  '26-blank.txt': ['\n  \n', 'unreadable', /^the output is empty/],
  '27-cut.json': [CORRECT_OUTPUT.slice(0, 150), 'unreadable', /is never closed|closing quote/],
  '28-traceback.txt': [
    'Traceback (most recent call last):\n  File "main.py", line 3\nKeyError: 1\n',
    'unreadable',
    /^expected JSON/,
  ],
  '29-latin-1.txt': [Buffer.from(`Gerät bereit\n${CORRECT_OUTPUT}`, 'latin1'), 'pass', /^\d+ values compared/],
  '30-picture.txt': [Buffer.from('\x89PNG\r\n\x1a\n\0\0\0\rIHDR', 'latin1'), 'unreadable', /^the file is not text/],
};
