/** Returns the environment variables of a stdio node, except for its name. */
export function stdioVariables(dataFolder: string): Record<string, string> {
  return {
    TOUCHSTONE_DATA_DIR: dataFolder,
    TOUCHSTONE_TRANSPORT: 'stdio',
    // Without a URL, a NATS node started by mistake would connect to its default broker. No client can parse this one.
    TOUCHSTONE_NATS_URL: 'nats://[stdio',
  };
}
