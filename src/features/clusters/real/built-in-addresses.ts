import { readFile, stat } from 'node:fs/promises';
import { glob } from 'tinyglobby';

/** Guesses from a project's text where its programs connect. */

export interface ProjectText {
  path: string;
  text: string;
}

const SOURCES = [
  '**/*.{js,cjs,mjs,ts,cts,mts,py,go,rb,java,kt,scala,cs,rs,php,ex,exs,c,cc,cpp,sh,prisma}',
  '**/*.{json,yaml,yml,toml,ini,conf,properties}',
  '**/.env{,.local,.development}',
];
const NOT_RUN = [
  '**/{node_modules,vendor,venv,site-packages,target,dist,build,docs,test,tests,__tests__,runs}/**',
  '**/{*compose*,openapi*,swagger*,*-lock,verdict}.{json,yaml,yml}',
  '**/*[._]{test,spec}.*',
];
const MAX_DEPTH = 10;
const MAX_FILES = 2000;
const MAX_BYTES = 2 ** 18;
const COMMENT_LINE = /^[ \t]*(#|\/\/|\/?\*).*/gm;

/** Reads `named` and the sources in `folder`, without their comment lines. */
export async function readProjectTexts(folder: string, named: readonly string[]): Promise<ProjectText[]> {
  const options = { cwd: folder, ignore: NOT_RUN, deep: MAX_DEPTH, absolute: true, followSymbolicLinks: false };
  const found = (await glob(SOURCES, options)).sort((a, b) => a.length - b.length).slice(0, MAX_FILES);
  const texts: ProjectText[] = [];
  for (const path of new Set([...named, ...found])) {
    const stats = await stat(path).catch(() => undefined);
    const text = stats?.isFile() && stats.size <= MAX_BYTES ? await readFile(path, 'utf8').catch(() => '') : '';
    const isSystemFile = /\.ya?ml$/.test(path) && /^members:|"members":/m.test(text);
    if (!isSystemFile) texts.push({ path, text: text.replace(COMMENT_LINE, '') });
  }
  return texts;
}

const LOCALHOST = String.raw`(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])`;

/** Matches a port on localhost. For a store with this `url`, a bare port or a URL without one counts too. */
export function compileLocalAddress(port: number, url = ''): RegExp {
  const scheme = /^(postgres|mysql|redis|nats)/.exec(url)?.[0];
  const forms = [String.raw`${LOCALHOST}(?::|["'], *)${port}\b`];
  if (scheme !== undefined)
    forms.push(
      String.raw`${scheme}[\w+]*://(?:[^\s/]*@)?${LOCALHOST}(?![:\w.])`,
      String.raw`(?:port["']?[\])]*(?:[ :=,|?]|or)+["']?|-p ?|["']:|redis\()${port}\b`,
    );
  // Unlike those of databases, a Redis client without a port reads no variable.
  if (scheme === 'redis')
    forms.push(
      String.raw`(?:new (?:IO)?|redis\.(?:Strict)?|= )Redis\((?:(?:host|db|password|decode_responses)=[^,()]*(?:,\s*|(?=\))))*\)|redis\.createClient\(\)`,
    );
  return new RegExp(forms.join('|'), 'i');
}

/** Frameworks also read DATABASE_URL as `database_url` or `database.url`. */
export function mentionsVariable(text: string, variables: readonly string[]): boolean {
  return variables.some((name) => new RegExp(`\\b${name.replace(/[\W_]/g, '[._]')}\\b`, 'i').test(text));
}

const READS_ENVIRONMENT = /env|\$\{|config\(/i;
const LEADS_TO_FALLBACK = /\|\||\?|\b(or|if|else|default)\b|["'],\s*\n\s*["']/i;

/** Returns the number of the first line that has the address, other than as the fallback of one of `variables`. */
export function findBuiltInAddress(
  { path, text }: ProjectText,
  address: RegExp,
  variables: readonly string[],
): number | undefined {
  const yieldsToEnvironment = /\/\.env[.\w]*$|\.properties$/.test(path) || text.includes('BaseSettings');
  const index = text.split('\n').findIndex((line, i, lines) => {
    if (!address.test(line)) return false;
    if (yieldsToEnvironment && mentionsVariable(line, variables)) return false;
    const nearby = lines.slice(Math.max(0, i - 2), i + 1).join('\n');
    const statement = LEADS_TO_FALLBACK.test(nearby.replace(/:\/\/\S+/g, '')) ? nearby : line;
    return !(READS_ENVIRONMENT.test(statement) && mentionsVariable(statement, variables));
  });
  return index < 0 ? undefined : index + 1;
}
