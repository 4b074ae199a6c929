const DATE = String.raw`\d{4}[-/]\d\d[-/]\d\d|\d\d/\d\d/\d{4}|[A-Z][a-z]{2} \d\d?(?:, \d{4})?(?= \d\d?:)|[IWE]\d{4}(?= \d\d:)`;
const TIME = String.raw`\d\d?:\d\d:\d\d(?:[.,]\d+)?(?: ?[AP]M)?(?:Z| ?[+-]\d\d:?\d\d| UTC)?`;
const TIMESTAMP = `(?:(?:${DATE})[T ])?${TIME}`;
/** ERROR counts as a level only after another field, because it may be the outcome of a transfer. */
const LEVEL = 'TRACE|DEBUG|DBG|INFO|INF|NOTICE|WARN(?:ING)?|FINE|LOG';
const SEPARATOR = String.raw`(?:\s*(?::|[-|](?=\s)))?\s?`;

/** The fields that only a logger or a prompt puts at the start of a line. */
const FIELD = new RegExp(
  [
    String.raw`\s*\[?(?:time=)?"?${TIMESTAMP}"?(?:\s+(?:${LEVEL})\s*[\w:.]*\]|\s+\d+(?= \w+\.\w+:\d))?\]?`,
    String.raw`\s*(?:level=)?[[(]?(?:${LEVEL})\b\s*[\])]?(?:\[\d+\])?(?::[a-z_][a-z_.]*(?=:))?`,
    String.raw`\s*\[?[\w/.-]{1,80}\.(?:go|py|java|rs|cc|cpp|js|ts):\d+\]?`,
    String.raw`\s*\[(?:(?:pid|tid|thread|goroutine|pool)[\w =:-]{0,30}|main|\s*\+?\d+\.\d{3,}s?)\]`,
    String.raw`\s*msg=|\s*\[(?:client|driver|coordinator|server|leader|bank|app|cli|controller|master)\]`,
    String.raw`\s*(?:[a-z][a-z-]{0,20} ?)?(?<![-=])>{1,3}(?=\s)`,
  ]
    .map((field) => `(?:${field})${SEPARATOR}`)
    .join('|'),
  'iy',
);
/** A logger's name, such as `com.bank.Client -`, or the level ERROR. They count only after another field. */
const LOGGER_NAME =
  /\s*(?:[\w.]+:\w+:\d+ -|\d+ --- \[[^\]]{1,30}\]|[a-z_]+(?:(?:\.|::)[a-z_]+)+\s*[:-]|(?:root|main|__main__)\s*[:-]|[a-z_]+ - (?=[A-Z]{4,7} - )|\[?ERROR\]?(?::| -)?(?= +\S))\s?/iy;

/** Removes timestamps, log levels, logger names, source positions and prompts from the start of one line. */
export function stripLinePrefix(text: string): string {
  let end = 0;
  for (;;) {
    FIELD.lastIndex = LOGGER_NAME.lastIndex = end;
    const match = FIELD.exec(text) ?? (end > 0 ? LOGGER_NAME.exec(text) : null);
    if (match === null) return text.slice(end);
    end += match[0].length;
  }
}
