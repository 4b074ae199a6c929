/** The error numbers of WASI preview 1 that the link returns. */
export const ERRNO = {
  ACCES: 2,
  AGAIN: 6,
  BADF: 8,
  EXIST: 20,
  FBIG: 22,
  INVAL: 28,
  IO: 29,
  ISDIR: 31,
  NAMETOOLONG: 37,
  NOENT: 44,
  NOSPC: 51,
  NOTDIR: 54,
  NOTEMPTY: 55,
  SPIPE: 70,
  XDEV: 75,
} as const;

/** Thrown inside a system call, which then returns the error number to the module. */
export class ErrnoError extends Error {
  readonly errno: number;

  constructor(name: keyof typeof ERRNO) {
    super(name);
    this.errno = ERRNO[name];
  }
}

/** Unwinds the module without running any more of its code, as a power failure would. */
export class IncarnationEndError extends Error {
  /** The header of the frame that ends the step, with the message as its payload. Undefined after `end`. */
  readonly frame: string | undefined;

  constructor(frame?: string, text = '') {
    super(text);
    this.frame = frame;
  }
}

/** Ends the incarnation. `why` completes the sentence "it cannot be simulated:". */
export function refuseModule(why: string): never {
  throw new IncarnationEndError('unsupported', why);
}
