/**
 * Runs `action` and adds `path` to any error that it throws. Errors from file descriptor operations do not name the
 * file.
 */
export function withErrorPath<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof Error && !('path' in error)) Object.assign(error, { path });
    throw error;
  }
}
