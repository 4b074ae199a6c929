/** `portable` uses the link of a program's language, and `native` supervises most Linux programs. `auto` prefers the first. */
export const SIMULATOR_CHOICES = ['auto', 'portable', 'native'] as const;

export type SimulatorChoice = (typeof SIMULATOR_CHOICES)[number];

export function isAutomaticSimulator({ simulator = 'auto' }: { simulator?: SimulatorChoice | undefined }): boolean {
  return simulator === 'auto';
}
