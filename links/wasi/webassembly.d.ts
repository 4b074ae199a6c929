/** The part of the WebAssembly API that the link uses. TypeScript declares it only together with the DOM. */
declare namespace WebAssembly {
  type Module = object;
  type Imports = Record<string, Record<string, unknown>>;
  interface Memory {
    readonly buffer: ArrayBuffer;
  }
  const Module: {
    new (bytes: Uint8Array): Module;
    imports(module: Module): { module: string; name: string; kind: string }[];
    exports(module: Module): { name: string }[];
    customSections(module: Module, name: string): ArrayBuffer[];
  };
  const Instance: new (module: Module, imports: Imports) => { exports: Record<string, unknown> };
  const RuntimeError: new () => Error & { name: 'RuntimeError' };
}
