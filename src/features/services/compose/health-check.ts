/** Finds the HTTP request in a health check, whether curl, wget or a line of Python or JavaScript sends it. */
import { ENV_REFERENCE, interpolateVariables } from '../../clusters/definition/env-file.js';
import { type Repository, revealEnvReferences } from './repository.js';

export interface HealthRequest {
  /** Absent if the check computes it. */
  port: number | undefined;
  path: string;
}

/** Any other reference may be a secret. */
const PORT_REFERENCE = new RegExp(`(?<=:)${ENV_REFERENCE.source}`, 'g');
const CLIENT = /\b(curl|wget|urlopen|fetch|get)\b/;
/** The port may be an expression, as in `'http://localhost:' + port + '/health'`. */
const LOCAL_URL =
  /(?<!https:\/\/)(?:localhost|127\.0\.0\.1|0\.0\.0\.0|\[::1\])(?::(\d+|\$\{[^}]*\}|['"] ?\+[^+]*\+ ?['"]))?(\/[^\s'"`\\|;)]*)?(?=$|[\s'"`\\|;)])/;
/** `ready` sends a plain GET, which may fail where such a request succeeds. */
const SPECIAL_REQUEST =
  /\bPOST\b|\bheaders\b|(?:curl|wget)\b[^|]* (-[dHu]|--(data|json|header|user|post|unix)[\w-]*)\b/;
const STATUS_CHECK =
  /\bcurl\b.* (-[a-zA-Z]*f|--fail)|\b(wget|urlopen|raise_for_status|ok|status_?[cC]ode)\b|\.status\b/;
const HEALTH_PATH = /health|ready|live|ping|status|\/up$/i;

/** Returns undefined unless a GET of the path must succeed once the service is up. */
export function findHealthRequest(
  repository: Repository,
  healthcheck: string,
  variables: Record<string, string>,
): HealthRequest | undefined {
  const command = interpolateVariables(healthcheck, (name) => variables[name]).replace(PORT_REFERENCE, (reference) =>
    revealEnvReferences(repository, reference),
  );
  const url = LOCAL_URL.exec(command);
  if (url === null || !CLIENT.test(command) || SPECIAL_REQUEST.test(command)) return undefined;
  const [, port = '80', path = '/'] = url;
  // Without a check of the status, a 404 passes too.
  if (!STATUS_CHECK.test(command) && !HEALTH_PATH.test(path)) return undefined;
  return /[${]|[^!-~]/.test(path) ? undefined : { port: Number(port) || undefined, path };
}
